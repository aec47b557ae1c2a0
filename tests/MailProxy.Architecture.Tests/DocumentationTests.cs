using System.Text.RegularExpressions;
using Xunit;

namespace MailProxy.Architecture.Tests;

public sealed partial class DocumentationTests
{
    private static readonly IReadOnlyList<string> Pages =
    [
        .. Directory.EnumerateFiles(Repository.Root, "*.md"),
        .. new[] { "docs", "deploy" }.SelectMany(
            folder => Directory.EnumerateFiles(Path.Combine(Repository.Root, folder), "*.md", SearchOption.AllDirectories)),
    ];

    [Fact]
    public void Links_between_pages_are_valid()
    {
        var dead =
            from page in Pages
            from Match link in Link().Matches(File.ReadAllText(page))
            let target = Path.Combine(Path.GetDirectoryName(page)!, link.Groups["target"].Value)
            where !Path.Exists(target)
            select $"{Repository.Relative(page)}: {link.Groups["target"].Value}";

        Assert.True(Pages.Count > 10);
        Offences.None(dead);
    }

    [Fact]
    public void Pages_that_code_and_examples_name_exist()
    {
        IEnumerable<(string File, string Text)> naming =
        [
            .. Repository.Sources("src").Select(file => (file.RelativePath, file.Text)),
            .. Directory.EnumerateFiles(Path.Combine(Repository.Root, "config")).Select(file => (Repository.Relative(file), File.ReadAllText(file))),
        ];
        var dead =
            from file in naming
            from Match page in Page().Matches(file.Text)
            where !File.Exists(Path.Combine(Repository.Root, page.Value))
            select $"{file.File}: {page.Value}";

        Offences.None(dead);
    }

    [Fact]
    public void Tests_that_the_security_page_names_exist()
    {
        var tests = string.Concat(Repository.Sources("tests").Select(file => file.Text));
        string[] named =
            [.. TestName().Matches(File.ReadAllText(Path.Combine(Repository.Root, "docs/security.md"))).Select(match => match.Groups["name"].Value)];

        Assert.True(named.Length > 50);
        Offences.None(named.Where(name => !tests.Contains($" {name}(", StringComparison.Ordinal)));
    }

    [Fact]
    public void No_page_of_the_manual_leads_into_the_developers_pages() => Offences.None(
        from page in Directory.EnumerateFiles(Path.Combine(Repository.Root, "docs"), "*.md")
        from Match link in Link().Matches(File.ReadAllText(page))
        where link.Groups["target"].Value.StartsWith("develop/", StringComparison.Ordinal)
        select $"{Repository.Relative(page)}: {link.Groups["target"].Value}");

    [Fact]
    public void The_files_of_each_flow_are_in_the_two_folders_of_its_row()
    {
        var section = File.ReadAllText(Path.Combine(Repository.Root, "docs/develop/architecture.md")).Split("\n## Flows\n")[1].Split("\n## ")[0];
        string[][] rows = [.. section.Split('\n').Where(line => line.StartsWith("| [", StringComparison.Ordinal)).Select(line => line.Split('|'))];

        Assert.Equal(6, rows.Length);
        Offences.None(
            from row in rows
            from cells in row[2..^1].Chunk(2)
            from file in cells[1].Split(',')
            let path = $"src/MailProxy.{cells[0].Trim(' ', '`')}/{file.Trim(' ', '`')}"
            where !File.Exists(Path.Combine(Repository.Root, path))
            select path);
    }

    [GeneratedRegex(@"\]\((?<target>[^)#:]+)(?:#[^)]*)?\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"[\w./-]+\.md\b")]
    private static partial Regex Page();

    [GeneratedRegex("`(?<name>[A-Z][a-z0-9]*_[A-Za-z0-9_]+)`")]
    private static partial Regex TestName();
}
