namespace MailProxy.Store.Mime;

/// <summary>
/// A MIME entity, described by offsets into the message. The header with the blank line is <c>[Begin, HeaderEnd)</c>, and the body is <c>[HeaderEnd, End)</c>.
/// </summary>
internal sealed class MimeNode
{
    public required MimeNodeKind Kind { get; set; }

    /// <summary>The part's content type as written, or the default type. If the message could not be read as MIME, the type is null.</summary>
    public MimeType? Type { get; init; }

    public MimeHeader Header { get; init; } = new();

    /// <summary>The parts of this entity. If the entity is an embedded message, its only child is the message inside.</summary>
    public List<MimeNode> Children { get; } = [];

    public long Begin { get; init; }

    /// <summary>The offset after the blank line that ends the header.</summary>
    public long HeaderEnd { get; set; }

    /// <summary>The offset after the last octet of the body. The CRLF before a boundary belongs to the boundary (RFC 2046 5.1.1).</summary>
    public long End { get; set; }

    public int Lines { get; set; }

    /// <summary>The number of octets in the body.</summary>
    public long Size => End - HeaderEnd;

    /// <summary>The offset of a multipart's first boundary line, or null if there is none.</summary>
    public long? PreambleEnd { get; set; }

    /// <summary>The offset after a multipart's closing boundary line, or null if there is none.</summary>
    public long? EpilogueBegin { get; set; }

    /// <summary>True if a limit may have hidden parts of this entity, or its type or encoding.</summary>
    public bool IsCut { get; set; }

    /// <summary>This entity and all entities inside it, in order.</summary>
    public IEnumerable<MimeNode> Entities
    {
        get
        {
            for (Stack<MimeNode> waiting = new([this]); waiting.TryPop(out var node);)
            {
                yield return node;
                for (var i = node.Children.Count - 1; i >= 0; i--)
                {
                    waiting.Push(node.Children[i]);
                }
            }
        }
    }

    /// <summary>The leaf entities in order, including those in embedded messages.</summary>
    public IEnumerable<MimeNode> Leaves => Entities.Where(node => node.Kind == MimeNodeKind.Leaf);

    public HeaderField? Field(HeaderId id) => Header.First(id);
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
