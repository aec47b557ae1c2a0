namespace MailProxy.Store.Mime;

/// <summary>
/// Finds the octet ranges of header fields (RFC 5322 2.2):
/// <code>
/// field = name *WSP ":" text *(CRLF WSP text) CRLF
/// </code>
/// A line may also end in a bare LF.
/// </summary>
internal static class HeaderFieldScanner
{
    // At most this many octets of a header are read, and the rest is ignored. The limit is about ten times the 102,400 octets that Postfix accepts.
    private const int HeaderLimit = 1_048_576;

    /// <summary>
    /// Returns the ranges of all fields with these names. If <paramref name="selectNamed"/> is false, returns the ranges of all other fields. Adjacent ranges
    /// are joined.
    /// </summary>
    public static List<OctetRange> Select(Stream content, long begin, long end, IReadOnlyList<string> names, bool selectNamed)
    {
        var octets = new byte[Math.Min(end - begin, HeaderLimit)];
        content.Position = begin;
        var header = octets.AsSpan(0, content.ReadAtLeast(octets, octets.Length, throwOnEndOfStream: false));
        var wanted = new HashSet<string>(names, StringComparer.OrdinalIgnoreCase);
        var ranges = new List<OctetRange>();
        var isSelected = false;
        for (var position = 0; position < header.Length;)
        {
            var line = header[position..];
            var length = line.IndexOf((byte)'\n') is >= 0 and var lineEnd ? lineEnd + 1 : line.Length;
            line = line[..length];
            if (line.Trim("\r\n"u8).IsEmpty)
            {
                break;
            }

            if (line[0] is not ((byte)' ' or (byte)'\t') || position == 0)
            {
                var colon = line.IndexOf((byte)':');
                var name = Encoding.Latin1.GetString((colon < 0 ? line : line[..colon]).TrimEnd(" \t\r\n"u8));
                isSelected = wanted.Contains(name) == selectNamed;
            }

            if (isSelected)
            {
                Add(ranges, begin + position, length);
            }

            position += length;
        }

        return ranges;
    }

    private static void Add(List<OctetRange> ranges, long offset, int length)
    {
        if (ranges is [.., var last] && last.Offset + last.Length == offset)
        {
            ranges[^1] = last with { Length = last.Length + length };
        }
        else
        {
            ranges.Add(new(offset, length));
        }
    }
}
