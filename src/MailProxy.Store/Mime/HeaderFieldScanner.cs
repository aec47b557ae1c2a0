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
    // The maximum number of ranges. Fields that would need more are left out.
    private const int RangeLimit = 32_768;

    // No name in a header line is longer (RFC 5322 2.1.1).
    private const int LongestName = 998;

    /// <summary>
    /// Returns the ranges of all fields with these names. If <paramref name="selectNamed"/> is false, returns the ranges of all other fields. Adjacent ranges
    /// are joined.
    /// </summary>
    public static List<OctetRange> Select(Stream content, long begin, long end, IReadOnlyList<string> names, bool selectNamed)
    {
        using var lines = new MessageLines(content, begin, end, CancellationToken.None);
        var wanted = new HashSet<string>(names, StringComparer.OrdinalIgnoreCase).GetAlternateLookup<ReadOnlySpan<char>>();
        Span<char> name = stackalloc char[LongestName];
        var ranges = new List<OctetRange>();
        var isSelected = false;
        while (ranges.Count < RangeLimit && lines.Peek() is var line && !line.Trim("\r\n"u8).IsEmpty)
        {
            var position = lines.Position;
            if (line[0] is not ((byte)' ' or (byte)'\t') || position == begin)
            {
                var colon = line.IndexOf((byte)':');
                var isName = Ascii.ToUtf16((colon < 0 ? line : line[..colon]).TrimEnd(" \t\r\n"u8), name, out var length) == OperationStatus.Done;
                isSelected = (isName && wanted.Contains(name[..length])) == selectNamed;
            }

            lines.SkipLine();
            if (isSelected)
            {
                Add(ranges, position, lines.Position - position);
            }
        }

        return ranges;
    }

    private static void Add(List<OctetRange> ranges, long offset, long length)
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
