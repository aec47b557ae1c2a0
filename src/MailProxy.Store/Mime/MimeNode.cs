namespace MailProxy.Store.Mime;

/// <summary>
/// A MIME entity, described by offsets into the message. The header with the blank line is <c>[Begin, HeaderEnd)</c>, and the body is <c>[HeaderEnd, End)</c>.
/// </summary>
internal sealed class MimeNode
{
    public required MimeNodeKind Kind { get; set; }

    /// <summary>The part's content type as written, or the default type. If the message could not be read as MIME, the type is null.</summary>
    public ContentType? Type { get; init; }

    /// <summary>The header fields that ENVELOPE and BODYSTRUCTURE need, in order.</summary>
    public List<Header> Fields { get; init; } = [];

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

    /// <summary>The leaf entities in order, including those in embedded messages.</summary>
    public IEnumerable<MimeNode> Leaves => Kind == MimeNodeKind.Leaf ? [this] : Children.SelectMany(child => child.Leaves);

    public Header? Field(HeaderId id) => Find(id, 0, 1);

    /// <summary>
    /// Returns the last field with this name, or null. If a message wrongly repeats a field, the last one is the oldest, because servers add fields at the top.
    /// </summary>
    public Header? LastField(HeaderId id) => Find(id, Fields.Count - 1, -1);

    private Header? Find(HeaderId id, int index, int step)
    {
        for (; index >= 0 && index < Fields.Count; index += step)
        {
            if (Fields[index].Id == id)
            {
                return Fields[index];
            }
        }

        return null;
    }
}
