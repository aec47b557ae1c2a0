using System.Text.Unicode;

namespace MailProxy.Directory.Import;

/// <summary>The text of a file in any encoding that editors and spreadsheets write: UTF-8, UTF-16 or a Windows code page.</summary>
/// <param name="IsGuess">True if the encoding was guessed, so that letters beyond ASCII may be wrong.</param>
internal sealed record ImportText(string Text, bool IsGuess)
{
    public static ImportText Decode(ReadOnlySpan<byte> octets)
    {
        if (octets.StartsWith("\uFEFF"u8))
        {
            octets = octets[3..];
        }

        // Most characters are ASCII, and in UTF-16 each ASCII character has a zero octet. So a zero in the first two octets shows UTF-16 without a byte order
        // mark.
        return octets switch
        {
            [0xFF, 0xFE, ..] => new ImportText(Encoding.Unicode.GetString(octets[2..]), false),
            [0xFE, 0xFF, ..] => new ImportText(Encoding.BigEndianUnicode.GetString(octets[2..]), false),
            [not 0, 0, ..] => new ImportText(Encoding.Unicode.GetString(octets), false),
            [0, not 0, ..] => new ImportText(Encoding.BigEndianUnicode.GetString(octets), false),
            _ when Utf8.IsValid(octets) => new ImportText(Encoding.UTF8.GetString(octets), false),

            // The file is in an unknown Windows code page, and is read as Latin-1. In Windows code pages, 0x85 is a visible character, but in Latin-1 it is a
            // line end. So 0x85 is replaced, to keep it from splitting a line.
            _ => new ImportText(Encoding.Latin1.GetString(octets).Replace('\u0085', '\uFFFD'), true),
        };
    }

    /// <summary>Returns the lines with their numbers. Blank lines and comments (<c>#</c>) are left out.</summary>
    public IEnumerable<(int Number, string Line)> Lines() => Text.ReplaceLineEndings("\n").Split('\n')
        .Select((line, index) => (index + 1, line)).Where(entry => entry.line.AsSpan().Trim() is [not '#', ..]);
}
