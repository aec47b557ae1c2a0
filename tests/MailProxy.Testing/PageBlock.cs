using System.Text.RegularExpressions;

namespace MailProxy.Testing;

/// <summary>A code block of a page under docs/.</summary>
/// <param name="Language"><c>sh</c> for commands. Any other language means the content of a file.</param>
/// <param name="File">The block's file under /etc, as named in the line before the block. Null if that line names none.</param>
/// <param name="Text">The content of the block.</param>
public sealed partial record PageBlock(string Language, string? File, string Text)
{
    /// <summary>The block as part of a shell script: its commands, or a command that writes its file.</summary>
    public string Commands => Language == "sh" ? Text : $"cat > {File} <<'END-OF-FILE'\n{Text}END-OF-FILE\n";

    /// <summary>Returns all code blocks of a page, in order.</summary>
    public static IReadOnlyList<PageBlock> Read(string page) => Parse(ShippedFile.Read("docs", page));

    /// <summary>Returns the code blocks of the section with this heading, in order.</summary>
    public static IReadOnlyList<PageBlock> Read(string page, string heading)
    {
        var text = ShippedFile.Read("docs", page);
        var start = text.IndexOf($"\n## {heading}\n", StringComparison.Ordinal);
        if (start < 0)
        {
            throw new InvalidOperationException($"docs/{page} has no section '{heading}'.");
        }

        var end = text.IndexOf("\n## ", start + 1, StringComparison.Ordinal);
        var blocks = Parse(text[start..(end < 0 ? text.Length : end)]);
        if (blocks.Count == 0)
        {
            throw new InvalidOperationException($"The section '{heading}' of docs/{page} has no code block.");
        }

        return blocks;
    }

    /// <summary>Returns the only block of a page that contains this text.</summary>
    public static PageBlock Containing(string page, string text) =>
        Read(page).Single(block => block.Text.Contains(text, StringComparison.Ordinal));

    /// <summary>
    /// Puts a test's path, address or user in place of the printed one. Fails if the block lacks it, because a server
    /// would then use whatever the page has now, such as a folder of the host.
    /// </summary>
    public PageBlock With(string printed, string own)
    {
        if (!Text.Contains(printed, StringComparison.Ordinal))
        {
            throw new InvalidOperationException($"'{printed}' is not in this block of the manual:\n{Text}");
        }

        return this with { Text = Text.Replace(printed, own, StringComparison.Ordinal) };
    }

    private static List<PageBlock> Parse(string text) =>
    [
        .. from Match block in Block().Matches(text)
           let file = FileName().Match(block.Groups["before"].Value).Groups["file"]
           select new PageBlock(block.Groups["language"].Value, file.Success ? file.Value : null, block.Groups["text"].Value),
    ];

    [GeneratedRegex(@"(?<before>[^\n]*)\n+ *```(?<language>\w*)\n(?<text>.*?)```", RegexOptions.Singleline)]
    private static partial Regex Block();

    [GeneratedRegex(@"`(?<file>/etc/[\w./-]+)`")]
    private static partial Regex FileName();
}
