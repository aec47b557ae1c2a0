namespace MailProxy.Store.Mime;

/// <summary>Finds the sections of a message as ranges of its octets, and reads only what a section needs.</summary>
/// <param name="content">The message, as a seekable stream.</param>
/// <param name="tree">The message's MIME tree, or null if it has not been read yet.</param>
internal sealed class MessageSections(Stream content, MimeNode? tree = null)
{
    private long? _headerEnd;

    /// <summary>The message's MIME tree, or null as long as no section has needed it.</summary>
    public MimeNode? Tree { get; private set; } = tree;

    /// <summary>Returns the ranges of the section's octets, in order. Returns null if the message has no such section.</summary>
    public IReadOnlyList<OctetRange>? Find(SectionSpec section, CancellationToken cancellationToken)
    {
        if (section.Path.Count == 0)
        {
            return section.Part == SectionPart.All
                ? [new(0, content.Length)]
                : OfMessage(section, 0, HeaderEnd(cancellationToken), content.Length);
        }

        if (FindPart(section, cancellationToken) is not { } node)
        {
            return null;
        }

        return section.Part switch
        {
            SectionPart.All => [new(node.HeaderEnd, node.Size)],
            SectionPart.Mime => [new(node.Begin, node.HeaderEnd - node.Begin)],
            _ when node.Kind == MimeNodeKind.Message => OfMessage(section, node.Children[0].Begin, node.Children[0].HeaderEnd, node.Children[0].End),
            _ => null,
        };
    }

    public MimeNode ReadTree(CancellationToken cancellationToken) => Tree ??= MimeTreeReader.Read(content, cancellationToken);

    /// <summary>
    /// Returns the part that a section's part numbers select, or null if there is none. Without numbers, returns a part whose body is the whole message.
    /// </summary>
    public MimeNode? FindPart(SectionSpec section, CancellationToken cancellationToken) =>
        section.Path.Count == 0 ? new() { Kind = MimeNodeKind.Leaf, End = content.Length } : Follow(ReadTree(cancellationToken), section.Path);

    private List<OctetRange>? OfMessage(SectionSpec section, long begin, long headerEnd, long end)
    {
        switch (section.Part)
        {
            case SectionPart.Header:
                return [new(begin, headerEnd - begin)];
            case SectionPart.Text:
                return [new(headerEnd, end - headerEnd)];
            case SectionPart.HeaderFields or SectionPart.HeaderFieldsNot:
                var ranges = HeaderFieldScanner.Select(content, begin, headerEnd, section.Fields, section.Part == SectionPart.HeaderFields);
                ranges.Add(OctetRange.BlankLine);
                return ranges;
            default:
                return null;
        }
    }

    private long HeaderEnd(CancellationToken cancellationToken) =>
        _headerEnd ??= Tree?.HeaderEnd ?? MimeTreeReader.ReadHeaderEnd(content, cancellationToken);

    // Finds a part by its path. Every message has at least part 1 (RFC 9051 6.4.5.1). After a part of type message/rfc822, the next number selects a part of
    // the inner message.
    private static MimeNode? Follow(MimeNode root, IReadOnlyList<int> path)
    {
        var node = root;
        var isMessage = true;
        foreach (var number in path)
        {
            if (node.Kind == MimeNodeKind.Message && !isMessage)
            {
                node = node.Children[0];
                isMessage = true;
            }

            if (node.Kind == MimeNodeKind.Multipart)
            {
                if (number < 1 || number > node.Children.Count)
                {
                    return null;
                }

                node = node.Children[number - 1];
            }
            else if (number != 1 || !isMessage)
            {
                return null;
            }

            isMessage = false;
        }

        return node;
    }
}

/// <summary>The meaning of the text between the brackets of <c>BODY[...]</c>.</summary>
/// <param name="Path">The numbers that lead to the part, counted from 1. For the message itself, the path is empty.</param>
/// <param name="Part">Selects octets of the part, such as its header.</param>
/// <param name="Fields">Field names for HEADER.FIELDS and HEADER.FIELDS.NOT, in upper or lower case.</param>
internal sealed record SectionSpec(IReadOnlyList<int> Path, SectionPart Part, IReadOnlyList<string> Fields)
{
    /// <summary>The section of <c>BODY[]</c>: the whole message.</summary>
    public static SectionSpec Whole { get; } = new([], SectionPart.All, []);

    /// <summary>The section of <c>BODY[HEADER]</c>: the message's header.</summary>
    public static SectionSpec Header { get; } = new([], SectionPart.Header, []);

    /// <summary>The section of <c>BODY[TEXT]</c>: the message's body.</summary>
    public static SectionSpec Text { get; } = new([], SectionPart.Text, []);
}

/// <summary>Selects octets of a message or of a part (section-msgtext, RFC 9051 6.4.5.1).</summary>
public enum SectionPart
{
    /// <summary>The whole message, or the body of a part.</summary>
    All,

    /// <summary>The header of a message.</summary>
    Header,

    HeaderFields,

    HeaderFieldsNot,

    /// <summary>The body of a message.</summary>
    Text,

    /// <summary>The header of a part.</summary>
    Mime,
}
