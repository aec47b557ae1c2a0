namespace MailProxy.Store.Imap.Search;

/// <summary>
/// Everything in a message that SEARCH looks at (RFC 3501 6.4.4), as decoded text in the form that <see cref="CanonicalDecomposition"/> makes.
/// </summary>
internal sealed class SearchedTexts
{
    private readonly List<string> _contents = [];
    private readonly List<string> _fields = [];

    /// <summary>Text parts, headers of embedded messages, and file names.</summary>
    public IReadOnlyList<string> Contents => _contents;

    /// <summary>The header fields of the message and of its parts, each in the form "name: value".</summary>
    public IReadOnlyList<string> Fields => _fields;

    /// <summary>Reads a message, as far as <see cref="MessageLimits"/> allows. A message without a header is read as one text.</summary>
    public static SearchedTexts Read(Stream content, CancellationToken cancellationToken)
    {
        var texts = new SearchedTexts();
        texts.Add(MimeTreeReader.Read(content, cancellationToken, keepsAllFields: true), new(content), isEmbedded: false);
        return texts;
    }

    // Returns a field as SEARCH sees it: decoded, on one line.
    private static string FieldText(HeaderField field) => CanonicalDecomposition.Of($"{field.Name}: {NStringWriter.JoinSpace(field.Text)}");

    private static string? Parameter(MimeNode part, HeaderId id, string name) =>
        part.Field(id) is { } field ? MimeParameterReader.Read(field.Unfolded).Text(name) : null;

    private void Add(MimeNode entity, PartTexts bodies, bool isEmbedded)
    {
        (isEmbedded ? _contents : _fields).AddRange(entity.Header.Fields.Select(FieldText));
        foreach (var child in entity.Children)
        {
            Add(child, bodies, isEmbedded: entity.Kind == MimeNodeKind.Message);
        }

        if (entity.Kind != MimeNodeKind.Leaf)
        {
            return;
        }

        if ((Parameter(entity, HeaderId.ContentDisposition, "filename") ?? Parameter(entity, HeaderId.ContentType, "name")) is { Length: > 0 } file)
        {
            _contents.Add(CanonicalDecomposition.Of(file));
        }

        if (entity.Type is not { } type || type.Is("text") || type.Is("message") || type.Is("application", "rtf"))
        {
            _contents.Add(CanonicalDecomposition.Of(bodies.Of(entity)));
        }
    }
}
