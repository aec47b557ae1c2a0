namespace MailProxy.Store.Mime;

/// <summary>Uses the events of MimeKit's reader to find where the parts of a message begin and end. The content of the parts is not kept.</summary>
internal sealed class MimeTreeReader : MimeReader
{
    // The maximum number of parts in a message, as in Dovecot (message-parser). Ordinary mail has far fewer parts.
    private const int PartLimit = 10_000;

    // The maximum number of header fields that are kept for each entity. RFC 5322 3.6 allows each field once, but some messages repeat fields.
    private const int FieldLimit = 64;

    // The number of octets that are read at a time to count lines. With this size, the cost of system calls is negligible.
    private const int BufferSize = 65_536;

    private static readonly HashSet<HeaderId> KeptFields =
    [
        HeaderId.Date, HeaderId.Subject, HeaderId.From, HeaderId.Sender, HeaderId.ReplyTo, HeaderId.To, HeaderId.Cc, HeaderId.Bcc,
        HeaderId.InReplyTo, HeaderId.MessageId, HeaderId.ContentType, HeaderId.ContentId, HeaderId.ContentDescription,
        HeaderId.ContentTransferEncoding, HeaderId.ContentMd5, HeaderId.ContentDisposition, HeaderId.ContentLanguage, HeaderId.ContentLocation,
    ];

    // Each thread reuses its reader, because a reader has buffers of several kB. A reader is not kept after a large message, which may have enlarged the
    // buffers.
    [ThreadStatic]
    private static MimeTreeReader? _spare;

    private readonly Stack<MimeNode> _open = new();
    private List<Header> _fields = [];
    private MimeNode? _root;
    private int _parts;
    private long _headerEnd;

    private MimeTreeReader(Stream content)
        : base(MimeCharsets.Options, content, MimeFormat.Entity)
    {
    }

    /// <summary>Reads the whole stream. If the message is invalid (no header, too many parts), the tree has a single node without a header.</summary>
    /// <remarks>The stream is read synchronously, because asynchronous reads of a FileStream would only block another thread.</remarks>
    public static MimeNode Read(Stream content, CancellationToken cancellationToken)
    {
        content.Position = 0;
        (var reader, _spare) = (_spare ?? new(content), null);
        reader.SetStream(content, MimeFormat.Entity);
        try
        {
            reader.ReadMessage(cancellationToken);
        }
        catch (Exception exception) when (IsParserError(exception))
        {
            return SingleLeaf(content);
        }

        if (reader._root is not { } root || reader._open.Count > 0)
        {
            return SingleLeaf(content);
        }

        (reader._root, reader._parts) = (null, 0);
        reader.SetStream(Stream.Null, MimeFormat.Entity);
        _spare = content.Length <= BufferSize ? reader : null;
        return root;
    }

    /// <summary>Returns the offset at which the message's header ends, without reading the body. Returns 0 if there is no header.</summary>
    public static long ReadHeaderEnd(Stream content, CancellationToken cancellationToken)
    {
        content.Position = 0;
        var reader = new MimeTreeReader(content);
        try
        {
            reader.ReadHeaders(cancellationToken);
            return reader._headerEnd;
        }
        catch (Exception exception) when (IsParserError(exception))
        {
            return 0;
        }
    }

    protected override void OnHeadersBegin(long beginOffset, int beginLineNumber, CancellationToken cancellationToken) => _fields = [];

    protected override void OnHeaderRead(Header header, int beginLineNumber, CancellationToken cancellationToken)
    {
        if (KeptFields.Contains(header.Id) && _fields.Count < FieldLimit)
        {
            _fields.Add(header);
        }
    }

    protected override void OnHeadersEnd(long beginOffset, int beginLineNumber, long endOffset, int endLineNumber, CancellationToken cancellationToken) =>
        _headerEnd = endOffset;

    protected override void OnMimePartBegin(ContentType contentType, long beginOffset, int beginLineNumber, CancellationToken cancellationToken) =>
        Open(MimeNodeKind.Leaf, contentType, beginOffset);

    protected override void OnMimePartEnd(
        ContentType contentType, long beginOffset, int beginLineNumber, long headersEndOffset, long endOffset, int lines,
        CancellationToken cancellationToken) =>
        Close(headersEndOffset, endOffset, lines);

    protected override void OnMultipartBegin(ContentType contentType, long beginOffset, int beginLineNumber, CancellationToken cancellationToken) =>
        Open(MimeNodeKind.Multipart, contentType, beginOffset);

    protected override void OnMultipartEnd(
        ContentType contentType, long beginOffset, int beginLineNumber, long headersEndOffset, long endOffset, int lines,
        CancellationToken cancellationToken) =>
        Close(headersEndOffset, endOffset, lines);

    protected override void OnMessagePartBegin(ContentType contentType, long beginOffset, int beginLineNumber, CancellationToken cancellationToken) =>
        Open(MimeNodeKind.Message, contentType, beginOffset);

    protected override void OnMessagePartEnd(
        ContentType contentType, long beginOffset, int beginLineNumber, long headersEndOffset, long endOffset, int lines,
        CancellationToken cancellationToken) =>
        Close(headersEndOffset, endOffset, lines);

    // True if the exception comes from the parser. A delivery must continue after a parser error, but not after a disk error.
    private static bool IsParserError(Exception exception) => exception is EndOfStreamException or not (OperationCanceledException or IOException);

    private static MimeNode SingleLeaf(Stream content) => new() { Kind = MimeNodeKind.Leaf, End = content.Length, Lines = CountLines(content) };

    // Counts the lines of the content. The last line counts even if it has no line feed.
    private static int CountLines(Stream content)
    {
        content.Position = 0;
        var buffer = ArrayPool<byte>.Shared.Rent(BufferSize);
        var lines = 0;
        var last = (byte)'\n';
        while (content.Read(buffer, 0, BufferSize) is > 0 and var read)
        {
            lines += buffer.AsSpan(0, read).Count((byte)'\n');
            last = buffer[read - 1];
        }

        ArrayPool<byte>.Shared.Return(buffer);
        return last == '\n' ? lines : lines + 1;
    }

    private void Open(MimeNodeKind kind, ContentType type, long begin)
    {
        if (++_parts > PartLimit)
        {
            throw new TooManyPartsException();
        }

        var node = new MimeNode { Kind = kind, Type = type, Begin = begin, Fields = _fields };
        _fields = [];
        if (_open.TryPeek(out var parent))
        {
            parent.Children.Add(node);
        }
        else
        {
            _root ??= node;
        }

        _open.Push(node);
    }

    private void Close(long headerEnd, long end, int lines)
    {
        var node = _open.Pop();
        node.HeaderEnd = headerEnd;
        node.End = Math.Max(headerEnd, end);
        node.Lines = lines;
        if (node.Kind == MimeNodeKind.Message && (node.Children.Count != 1 || !IsWholeMessage(node.Type!)))
        {
            // MimeKit finds parts in text/rfc822-headers and similar types. In IMAP, these types have no parts (RFC 9051 7.5.2).
            node.Kind = MimeNodeKind.Leaf;
            node.Children.Clear();
        }
    }

    private static bool IsWholeMessage(ContentType type) => type.IsMimeType("message", "rfc822") || type.IsMimeType("message", "global");

    private sealed class TooManyPartsException : Exception;
}

/// <summary>The kinds of parts. The kind decides how IMAP describes a part, and how IMAP numbers the parts inside it (RFC 9051 6.4.5.1).</summary>
internal enum MimeNodeKind
{
    /// <summary>An entity without parts.</summary>
    Leaf,

    /// <summary>An entity of type multipart/*, whose children are parts 1, 2 and so on.</summary>
    Multipart,

    /// <summary>An entity of type message/rfc822 or message/global, whose only child is the message inside.</summary>
    Message,
}
