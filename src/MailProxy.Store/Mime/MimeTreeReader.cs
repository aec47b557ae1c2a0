namespace MailProxy.Store.Mime;

/// <summary>
/// Finds where the parts of a message begin and end (RFC 2046 5), within <see cref="MessageLimits"/>. The content of the parts is not kept.
/// <code>
/// multipart-body = preamble *("--" boundary CRLF part CRLF) "--" boundary "--" epilogue
/// </code>
/// Everything that is derived from a message starts here. MimeKit's readers are not used, because they read each field whole before a limit can apply.
/// </summary>
/// <remarks>The stream is read synchronously, because asynchronous reads of a FileStream would only block another thread.</remarks>
internal sealed class MimeTreeReader(MessageLines lines, bool keepsAllFields)
{
    private readonly HeaderReader _headers = new(lines, keepsAllFields);
    private readonly OpenBoundaries _boundaries = new();
    private int _parts;

    private bool HasRoom => _parts < MessageLimits.Parts && !_headers.IsSpent;

    /// <summary>Reads the whole stream. If the message has no header, the tree is a single node without a type.</summary>
    /// <param name="keepsAllFields">False to keep only the fields that ENVELOPE and BODYSTRUCTURE show.</param>
    public static MimeNode Read(Stream content, CancellationToken cancellationToken, bool keepsAllFields = false)
    {
        using var lines = new MessageLines(content, 0, content.Length, cancellationToken);
        var reader = new MimeTreeReader(lines, keepsAllFields);
        if (reader.FindHeader())
        {
            return reader.ReadEntity(MimeType.PlainText, depth: 0);
        }

        var whole = new MimeNode { Kind = MimeNodeKind.Leaf };
        reader.SkipToBoundary();
        reader.End(whole, 0);
        return whole;
    }

    /// <summary>Reads only the message's header, and the offset at which it ends. If there is no header, the offset is 0.</summary>
    public static (MimeHeader Header, long End) ReadHeader(Stream content, CancellationToken cancellationToken, bool keepsAllFields = true)
    {
        using var lines = new MessageLines(content, 0, content.Length, cancellationToken);
        var reader = new MimeTreeReader(lines, keepsAllFields);
        return reader.FindHeader() ? (reader._headers.Read(reader._boundaries), lines.Position) : (new(), 0);
    }

    public static long ReadHeaderEnd(Stream content, CancellationToken cancellationToken) => ReadHeader(content, cancellationToken, keepsAllFields: false).End;

    // A byte order mark may come before the header, and so may the first line of an mbox.
    private bool FindHeader()
    {
        lines.Advance(lines.Peek().StartsWith(Encoding.UTF8.Preamble) ? Encoding.UTF8.Preamble.Length : 0);
        var line = lines.Peek();
        return HeaderReader.IsBlank(line) || HeaderReader.Split(line).ValueBegin > 0 || line.StartsWith("From "u8);
    }

    private MimeNode ReadEntity(MimeType defaultType, int depth)
    {
        _parts++;
        var begin = lines.Position;
        var header = _headers.Read(_boundaries);
        var type = header.First(HeaderId.ContentType) is { } field ? MimeType.Of(field) : defaultType;
        var node = new MimeNode { Kind = MimeNodeKind.Leaf, Type = type, Header = header, Begin = begin, HeaderEnd = lines.Position };
        node.IsCut = type.IsCut || header.IsCutAt("Content-Type") || header.IsCutAt("Content-Transfer-Encoding");
        var lineFeeds = lines.LineFeeds;

        // An embedded message may not be encoded (RFC 2046 5.2.1).
        var isMessage = type.IsWholeMessage && !DecodedPart.IsEncoded(node);
        if (depth >= MessageLimits.Depth || (isMessage && !HasRoom))
        {
            node.IsCut |= isMessage || type.Is("multipart");
        }
        else if (type.Is("multipart"))
        {
            node.Kind = MimeNodeKind.Multipart;
            ReadParts(node, type, depth);
        }
        else if (isMessage && (_boundaries.Count == 0 || (lines.Peek() is { IsEmpty: false } line && _boundaries.Match(line) is null)))
        {
            node.Kind = MimeNodeKind.Message;
            node.Children.Add(ReadEntity(MimeType.PlainText, depth + 1));
        }

        SkipToBoundary();
        End(node, lineFeeds);
        return node;
    }

    private void ReadParts(MimeNode node, MimeType type, int depth)
    {
        if (type.Boundary is null)
        {
            return;
        }

        _boundaries.Push(type.Boundary);
        while (SkipToBoundary() is { } boundary && boundary.Level == _boundaries.Count)
        {
            node.PreambleEnd ??= lines.Position;
            lines.SkipLine();
            if (boundary.IsLast)
            {
                node.EpilogueBegin = lines.Position;
                break;
            }

            if (!HasRoom)
            {
                node.IsCut = true;
            }
            else if (lines.IsAtLineStart)
            {
                node.Children.Add(ReadEntity(type.Is("multipart", "digest") ? MimeType.Message : MimeType.PlainText, depth + 1));
            }
        }

        _boundaries.Pop();
    }

    // Stops before the next boundary line. Returns null at the end of the message.
    private (int Level, bool IsLast)? SkipToBoundary()
    {
        for (; lines.SkipToHyphens(); lines.SkipLine())
        {
            if (_boundaries.Match(lines.Peek()) is { } boundary)
            {
                return boundary;
            }
        }

        return null;
    }

    // The line end before a boundary belongs to the boundary (RFC 2046 5.1.1). A last line counts even if it has no line end.
    private void End(MimeNode node, int lineFeedsBefore)
    {
        var isAtBoundary = !lines.Peek().IsEmpty;
        node.End = Math.Max(node.Begin, lines.Position - (isAtBoundary ? lines.LineEndLength : 0));
        node.HeaderEnd = Math.Min(node.HeaderEnd, node.End);
        var correction = isAtBoundary ? (lines.IsAfterEmptyLine ? -1 : 0) : lines.IsAtLineStart ? 0 : 1;
        node.Lines = node.Size == 0 ? 0 : lines.LineFeeds - lineFeedsBefore + correction;
    }
}
