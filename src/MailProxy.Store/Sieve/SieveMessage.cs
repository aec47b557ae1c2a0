namespace MailProxy.Store.Sieve;

/// <summary>A message as scripts see it. The header and the body are read when a script first asks for them. The class is not thread-safe.</summary>
/// <remarks>A member throws <see cref="CutViewException"/> if <see cref="MessageLimits"/> hides some of what it should return.</remarks>
/// <param name="sender">The envelope's sender, which is empty for delivery reports.</param>
internal sealed class SieveMessage(string sender, long size, Func<Stream> open)
{
    private (MimeHeader Header, long End)? _start;
    private bool? _hasBody;
    private (string? Types, List<string> Texts, bool IsCut)? _lastBody;

    public string Sender => sender;

    public long Size => size;

    /// <summary>True if a field of the header is incomplete or left out.</summary>
    public bool IsHeaderCut => Start.Header.IsCut;

    /// <summary>The body as it was sent, or null if the message has only a header.</summary>
    public string? RawBody => size - Start.End > MessageLimits.PartText ? throw new CutViewException("the body")
        : HasBody ? field ??= Read(content => new PartTexts(content).Between(Start.End, size)) : null;

    /// <summary>The message itself and all its parts. If the message has only a header, the list is empty.</summary>
    public IReadOnlyList<MimeNode> Parts =>
        field ??= HasBody ? [.. Read(content => MimeTreeReader.Read(content, CancellationToken.None, keepsAllFields: true)).Entities] : [];

    private (MimeHeader Header, long End) Start => _start ??= Read(content => MimeTreeReader.ReadHeader(content, CancellationToken.None));

    // A blank line after the header begins a body, even if nothing follows (RFC 5173 4).
    private bool HasBody => _hasBody ??= Start.End < size
        || Read(content => new PartTexts(content).Between(Math.Max(0, size - 3), size)) is [.., '\n', '\r', '\n'] or [.., '\n', '\n'];

    private ILookup<string, HeaderField> Lookup => field ??= Start.Header.Fields.ToLookup(one => one.Name, StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the unfolded and decoded values of the fields with this name.</summary>
    public IEnumerable<string> Values(string name) => Fields(name).Select(field => field.TextWithBlanks.Trim());

    /// <summary>The number of octets in the fields with this name.</summary>
    public int LengthOf(string name) => Fields(name).Sum(field => field.Raw.Length);

    /// <summary>Returns the mail addresses in the header fields with this name. Display names and group names are left out.</summary>
    public IEnumerable<string> Addresses(string name) => Fields(name).SelectMany(field => AddressListReader.Read(field.Unfolded))
        .Where(address => address is { Host: not null, Mailbox.Length: > 0 }).Select(TextOf);

    /// <summary>The same, with each domain in its own letters, as in a user's addresses.</summary>
    public IEnumerable<string> AddressesInUnicode(string name) => Addresses(name)
        .Select(text => text.Contains("xn--", StringComparison.OrdinalIgnoreCase) ? SieveAddress.TryRead(text)?.Address ?? text : text);

    /// <summary>Returns the decoded texts of the parts that have one of these types (RFC 5173 5.2). The last result is kept for the next test.</summary>
    /// <param name="types">Null for the transform <c>:text</c>, which sees HTML both with and without its markup.</param>
    /// <param name="spend">Is told the number of octets that are about to be decoded.</param>
    public List<string> Texts(List<string>? types, Action<long> spend)
    {
        var key = types is null ? null : string.Join('\0', types);
        if (_lastBody is null || _lastBody.Value.Types != key)
        {
            var parts = Parts.Where(part => (types ?? ["text"]).Exists(type => IsOfType(part.Type ?? MimeType.PlainText, type))).ToList();
            spend(Math.Min(parts.Sum(part => part.Size), MessageLimits.Text));
            using var content = open();
            var bodies = new PartTexts(content);
            List<string> texts = [.. parts.SelectMany(part => TextsOf(part, bodies, readsHtml: types is null))];
            _lastBody = (key, texts, bodies.IsCut || Parts.Any(part => part.IsCut));
        }

        return _lastBody.Value.IsCut ? throw new CutViewException("the body") : _lastBody.Value.Texts;
    }

    private static bool IsOfType(MimeType type, string wanted) => wanted.Length == 0 || (wanted.IndexOf('/', StringComparison.Ordinal) is >= 0 and var slash
        ? type.Is(wanted[..slash], wanted[(slash + 1)..]) : type.Is(wanted));

    private static string[] TextsOf(MimeNode part, PartTexts bodies, bool readsHtml) => part.Kind switch
    {
        MimeNodeKind.Multipart => [bodies.Between(part.HeaderEnd, part.PreambleEnd ?? part.End), bodies.Between(part.EpilogueBegin ?? part.End, part.End)],
        MimeNodeKind.Message => part.Children[0].Header is { IsCut: false } header
            ? [string.Join("\r\n", header.Fields.Select(field => $"{field.Name}: {field.Text}"))] : throw new CutViewException("the body"),
        _ when readsHtml && part.Type?.Is("text", "html") == true && bodies.Of(part) is var html => [html, HtmlText.Of(html)],
        _ => [bodies.Of(part)],
    };

    // As in Dovecot, a domain in the form "xn--" stays so.
    private static string TextOf(HeaderAddress address) =>
        MimeCharsets.Decode(Encoding.Latin1.GetBytes(address.Host is "" ? address.Mailbox! : $"{address.Mailbox}@{address.Host}"), null);

    private IEnumerable<HeaderField> Fields(string name) =>
        Start.Header.IsCutAt(name) ? throw new CutViewException($"the field {SieveException.Show(name)}") : Lookup[name];

    private T Read<T>(Func<Stream, T> read)
    {
        using var content = open();
        return read(content);
    }
}

/// <summary>A test cannot be decided, because a limit hides some of what it looks at.</summary>
internal sealed class CutViewException(string what) : Exception($"{what} cannot be tested, because the message exceeds a limit.");
