using System.Text.RegularExpressions;

namespace MailProxy.Moves.ForeignStores.Clients;

/// <summary>
/// The name of a Maildir's file, which is its GUID, has its size in <c>S=</c>, and its size with CRLF in <c>W=</c>. If <c>W=</c> is
/// too small, Dovecot's IMAP cuts the message off there without an error.
/// </summary>
internal static partial class MaildirSizes
{
    public const string CutOff = "the W= in its file's name seems too small, so the store may cut it off";

    /// <summary>Returns the size of the file, or 0 unless the store has taken the message's size from the name.</summary>
    public static uint FileSizeOf(string? guid, uint size)
    {
        if (guid is null || !guid.Contains(",W=", StringComparison.Ordinal))
        {
            return 0;
        }

        return NumberOf(WireSize().Match(guid)) == size ? NumberOf(FileSize().Match(guid)) : 0;
    }

    /// <summary>True unless the message that has just been read is shown to be all of a file of this size.</summary>
    /// <param name="countLines">Gives <see cref="LinesOf"/> the file itself. Returns null if the store has no way to.</param>
    public static async ValueTask<bool> IsCutOffAsync(uint fileSize, DigestStream read, Func<Task<long?>> countLines)
    {
        if (fileSize > read.Octets)
        {
            return true;
        }

        if (fileSize == read.Octets || fileSize <= read.Octets - read.Lines)
        {
            return false;
        }

        // The file may have both kinds of line ends. The sizes do not tell that from a cut after a line.
        return !read.EndsLine || await countLines() != read.Lines;
    }

    /// <summary>A last line without its end counts too, or a cut just before it would pass.</summary>
    public static long LinesOf(string file) => file.AsSpan().Count('\n') + (file.EndsWith('\n') ? 0 : 1);

    [GeneratedRegex(",S=([0-9]+)")]
    private static partial Regex FileSize();

    [GeneratedRegex(",W=([0-9]+)")]
    private static partial Regex WireSize();

    private static uint NumberOf(Match match) =>
        uint.TryParse(match.Groups[1].ValueSpan, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;
}
