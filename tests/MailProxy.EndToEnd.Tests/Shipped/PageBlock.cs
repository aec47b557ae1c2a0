using System.Text.RegularExpressions;

namespace MailProxy.EndToEnd.Tests.Shipped;

/// <summary>A code block of a page under docs/.</summary>
/// <param name="Language"><c>sh</c> for commands. Any other language means the content of a file.</param>
/// <param name="File">The block's file under /etc, as named in the line before the block. Null if that line names none.</param>
/// <param name="Text">The content of the block.</param>
internal sealed partial record PageBlock(string Language, string? File, string Text)
{
    /// <summary>Returns the code blocks of the section with this heading, in order.</summary>
    public static IReadOnlyList<PageBlock> Read(string page, string heading)
    {
        var text = System.IO.File.ReadAllText(ShippedFile.Path("docs", page));
        var start = text.IndexOf($"\n## {heading}\n", StringComparison.Ordinal);
        var end = text.IndexOf("\n## ", start + 1, StringComparison.Ordinal);
        return [.. from Match block in Block().Matches(text[start..(end < 0 ? text.Length : end)])
                   let file = FileName().Match(block.Groups["before"].Value)
                   select new PageBlock(block.Groups["language"].Value, file.Success ? file.Groups["file"].Value : null, block.Groups["text"].Value)];
    }

    [GeneratedRegex(@"(?<before>[^\n]*)\n+```(?<language>\w*)\n(?<text>.*?)```", RegexOptions.Singleline)]
    private static partial Regex Block();

    [GeneratedRegex(@"`(?<file>/etc/[\w./-]+)`")]
    private static partial Regex FileName();
}
