namespace MailProxy.Store.Engine.Disk;

/// <summary>
/// File names of hard links. A name is the link's number in eight base-32 digits (RFC 4648 base32hex in lower case), so that names sort by number. The file
/// lies three folders deep, and the first three pairs of digits name these folders: <c>00/00/1k/00001kv3</c>. A folder has at most 1,024 links. Links are
/// numbered in order, so messages that arrive together share a folder and its fsync.
/// </summary>
internal static class LinkName
{
    /// <summary>All link numbers are below this limit, 2^40. At a thousand messages a second, the limit is reached after 34 years.</summary>
    public const ulong Limit = 1UL << (Digits * BitsPerDigit);

    public const ulong PerFolder = 1UL << (2 * BitsPerDigit);

    private const int Digits = 8;
    private const int BitsPerDigit = 5;
    private const string Alphabet = "0123456789abcdefghijklmnopqrstuv";

    public static string Format(ulong number)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(number, Limit);
        return string.Create(Digits, number, static (span, rest) =>
        {
            for (var i = span.Length - 1; i >= 0; i--)
            {
                span[i] = Alphabet[(int)(rest & 31)];
                rest >>= BitsPerDigit;
            }
        });
    }

    /// <summary>Returns the path of a link's folder below <c>messages/</c>.</summary>
    public static string Folder(ulong number)
    {
        var name = Format(number);
        return Path.Combine(name[..2], name[2..4], name[4..6]);
    }

    public static bool TryParse(ReadOnlySpan<char> name, out ulong number)
    {
        number = 0;
        if (name.Length != Digits)
        {
            return false;
        }

        foreach (var digit in name)
        {
            var value = Alphabet.IndexOf(digit, StringComparison.Ordinal);
            if (value < 0)
            {
                return false;
            }

            number = (number << BitsPerDigit) | (uint)value;
        }

        return true;
    }
}
