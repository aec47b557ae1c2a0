using System.Text.RegularExpressions;

namespace MailProxy.Architecture.Tests;

internal sealed partial class SourceFile(string file)
{
    /// <summary>The path from the repository's root, with forward slashes.</summary>
    public string RelativePath { get; } = Repository.Relative(file);

    public string Text { get; } = File.ReadAllText(file);

    public IEnumerable<string> Lines => Text.Split('\n');

    /// <summary>The lines that contain no string literal, with their numbers. Lines with strings are left out because they cannot be wrapped.</summary>
    public IEnumerable<(int Number, string Text)> TextlessLines
    {
        get
        {
            var isRaw = false;
            foreach (var (index, line) in Lines.Index())
            {
                isRaw ^= line.Contains("\"\"\"", StringComparison.Ordinal);
                if (!isRaw && !line.Contains('"', StringComparison.Ordinal))
                {
                    yield return (index + 1, line);
                }
            }
        }
    }

    /// <summary>The file name without extensions: <c>Foo</c> for Foo.cs and for Foo.Part.cs.</summary>
    public string Stem => Path.GetFileName(RelativePath).Split('.')[0];

    /// <summary>Names of the top-level types. <c>file</c> types do not count.</summary>
    public IReadOnlyList<string> TopLevelTypes => [.. TopLevelType().Matches(Text).Select(match => match.Groups["name"].Value).Distinct()];

    /// <summary>True if the type has up to 20 lines, including its comment.</summary>
    public bool IsSmall(string type)
    {
        var declaration = TopLevelType().Matches(Text).First(match => match.Groups["name"].Value == type);
        var before = Text[..declaration.Index];
        var start = before.LastIndexOf("\n\n", StringComparison.Ordinal) + 2;
        var next = NextDeclaration().Match(Text, declaration.Index);
        return Text[start..(next.Success ? next.Index : Text.Length)].TrimEnd().Split('\n').Length <= 20;
    }

    /// <summary>True if a top-level type of the file has a body.</summary>
    public bool HasBodies => Text.Contains("\n{", StringComparison.Ordinal);

    /// <summary>The file's namespace, or null if it has none (Program.cs).</summary>
    public string? Namespace => FileNamespace().Match(Text) is { Success: true } match ? match.Groups["name"].Value : null;

    /// <summary>Returns the location of each match as <c>path:line</c>.</summary>
    public IEnumerable<string> Find(Regex pattern) =>
        pattern.Matches(Text).Select(match => $"{RelativePath}:{Text.AsSpan(0, match.Index).Count('\n') + 1}");

    [GeneratedRegex(
        @"^(?:(?:public|internal|sealed|static|abstract|partial|readonly|ref|unsafe)\s+)*(?:class|record\s+struct|record\s+class|record|struct|interface|enum|delegate\s+[\w<>?\[\]., ]+?)\s+(?<name>\w+)\s*[<({:;\r\n]", RegexOptions.Multiline)]
    private static partial Regex TopLevelType();

    [GeneratedRegex(@"\n\n(?=\S)")]
    private static partial Regex NextDeclaration();

    [GeneratedRegex(@"^namespace\s+(?<name>[\w.]+)\s*;", RegexOptions.Multiline)]
    private static partial Regex FileNamespace();
}
