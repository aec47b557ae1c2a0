namespace MailProxy.Store.Mime;

/// <summary>
/// Reads the headers of one message and of its parts (RFC 5322 2.2), and keeps account of their sizes:
/// <code>
/// field = name *WSP ":" text *(CRLF WSP text) CRLF
/// </code>
/// Octets beyond <see cref="MessageLimits"/> are skipped. The fields that ENVELOPE and BODYSTRUCTURE show have a limit for each name, so that a flood of one
/// field cannot hide the subject or the type.
/// </summary>
/// <param name="keepsAll">False to keep only the fields that ENVELOPE and BODYSTRUCTURE show.</param>
internal sealed class HeaderReader(MessageLines lines, bool keepsAll)
{
    // No name with a HeaderId in HeaderField is longer.
    private const int LongestKnownName = 32;

    private static readonly SearchValues<byte> NameEnds = SearchValues.Create([.. Enumerable.Range(0, 33).Select(octet => (byte)octet), 127, (byte)':']);

    private readonly ArrayBufferWriter<byte> _value = new();
    private readonly Dictionary<HeaderId, int> _sizesInHeader = [];
    private int _shownSize;
    private int _otherSize;

    /// <summary>True if no further part may be read.</summary>
    public bool IsSpent => _shownSize >= MessageLimits.ShownFields;

    /// <summary>Returns a field's name as its length, and where its value begins. Both are 0 if the line does not begin a field.</summary>
    public static (int NameLength, int ValueBegin) Split(ReadOnlySpan<byte> line) =>
        line.IndexOfAny(NameEnds) is >= 0 and var length && line[length..].TrimStart(" \t"u8) is [(byte)':', .. var value]
            ? (length, line.Length - value.Length) : (0, 0);

    public static bool IsBlank(ReadOnlySpan<byte> line) => line is [(byte)'\n'] or [(byte)'\r', (byte)'\n'] or [(byte)'\r'];

    /// <summary>Reads a header and the blank line after it. A boundary also ends a header.</summary>
    public MimeHeader Read(OpenBoundaries boundaries)
    {
        var header = new MimeHeader();
        _sizesInHeader.Clear();
        while (lines.Peek() is { IsEmpty: false } line)
        {
            if (IsBlank(line))
            {
                lines.Advance(line.Length);
                break;
            }

            var (nameLength, valueBegin) = Split(line);
            if (valueBegin == 0 && boundaries.Match(line) is not null)
            {
                break;
            }

            ReadField(header, line[..nameLength], valueBegin);
        }

        return header;
    }

    private static HeaderId IdOf(ReadOnlySpan<byte> name)
    {
        Span<char> letters = stackalloc char[LongestKnownName];
        return Ascii.ToUtf16(name, letters, out var length) == OperationStatus.Done ? HeaderField.IdOf(letters[..length]) : HeaderId.Unknown;
    }

    private void ReadField(MimeHeader header, ReadOnlySpan<byte> nameOctets, int valueBegin)
    {
        var id = IdOf(nameOctets);
        var isShown = HeaderField.IsShown(id);
        var room = isShown ? MessageLimits.OfField(id) - _sizesInHeader.GetValueOrDefault(id)
            : Math.Min(MessageLimits.Field, MessageLimits.OtherFields - _otherSize);
        var name = room > valueBegin && (isShown || keepsAll) ? Encoding.Latin1.GetString(nameOctets) : null;
        lines.Advance(valueBegin);
        var size = valueBegin + ReadValue(name is null ? 0 : room - valueBegin, isMidLine: valueBegin > 0);
        if (name is not null)
        {
            header.Fields.Add(new(id, name, _value.WrittenSpan.ToArray()));
        }

        if (size >= room)
        {
            header.MarkCut(id);
        }

        var counted = (int)Math.Min(room, Math.Max(size, MessageLimits.SmallestField));
        if (isShown)
        {
            _sizesInHeader[id] = _sizesInHeader.GetValueOrDefault(id) + counted;
            _shownSize += counted;
        }
        else
        {
            _otherSize += counted;
        }
    }

    // Reads up to the next field, and keeps the first octets. Returns the whole length.
    private long ReadValue(int most, bool isMidLine)
    {
        _value.ResetWrittenCount();
        var begin = lines.Position;
        var piece = lines.Peek();
        for (var isFirst = !isMidLine; !piece.IsEmpty && (isFirst || !lines.IsAtLineStart || piece[0] is (byte)' ' or (byte)'\t'); piece = lines.Peek())
        {
            _value.Write(piece[..Math.Min(piece.Length, most - _value.WrittenCount)]);
            lines.Advance(piece.Length);
            isFirst = false;
        }

        return lines.Position - begin;
    }
}
