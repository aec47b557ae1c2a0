namespace MailProxy.Protocols.Smtp;

/// <summary>
/// The argument of XCLIENT (Postfix XCLIENT_README): <c>1*(name "=" xtext)</c>. For an unknown value, the sender writes <c>[UNAVAILABLE]</c> or
/// <c>[TEMPUNAVAIL]</c>. In LMTP and POP3, Dovecot adds the names SESSION and TTL.
/// </summary>
/// <param name="Attributes">The decoded values by name. Names are in upper case. Values that the sender does not know are left out.</param>
public sealed record Xclient(IReadOnlyDictionary<string, string> Attributes)
{
    // The maximum number of attributes, and the maximum length of a value. Postfix and Dovecot use a dozen attributes. Addresses and host names have at most
    // 255 characters, and Dovecot's FORWARD is a little longer.
    private const int AttributeLimit = 16;
    private const int ValueLimit = 512;

    public IPAddress? Address => TryGetAddress("ADDR");

    public int? Port => TryGetNumber("PORT", IPEndPoint.MaxPort);

    public string Session => Attributes.GetValueOrDefault("SESSION", "");

    /// <summary>TTL: the number of proxies through which the connection may still pass.</summary>
    public int? TimeToLive => TryGetNumber("TTL", byte.MaxValue);

    /// <summary>DESTADDR: the address that the client connected to.</summary>
    public IPAddress? DestinationAddress => TryGetAddress("DESTADDR");

    public int? DestinationPort => TryGetNumber("DESTPORT", IPEndPoint.MaxPort);

    /// <summary>HELO: the name that the client gave. The name is checked for control characters only, and may be empty.</summary>
    public string Helo => Attributes.GetValueOrDefault("HELO", "");

    /// <summary>
    /// Parses what follows <c>XCLIENT </c>. The result is Malformed if there are no attributes or one is repeated. Invalid xtext, control characters, and an
    /// invalid address, port or TTL also give Malformed.
    /// </summary>
    public static ReadStatus TryParse(in ReadOnlySequence<byte> argument, out Xclient? xclient)
    {
        xclient = null;
        var attributes = new Dictionary<string, string>();
        foreach (var word in Encoding.UTF8.GetString(argument).Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            var equals = word.IndexOf('=', StringComparison.Ordinal);
            if (equals <= 0 || word.AsSpan(0, equals).ContainsAnyExcept(NameCharacters)
                || !TryReadValue(word.AsSpan(equals + 1), out var value))
            {
                return ReadStatus.Malformed;
            }

            if (attributes.Count == AttributeLimit || value?.Length > ValueLimit)
            {
                return ReadStatus.TooLong;
            }

            if (!attributes.TryAdd(word[..equals].ToUpperInvariant(), value ?? ""))
            {
                return ReadStatus.Malformed;
            }
        }

        if (attributes.Count == 0)
        {
            return ReadStatus.Malformed;
        }

        return TryCreate(attributes, out xclient) ? ReadStatus.Done : ReadStatus.Malformed;
    }

    /// <summary>
    /// Checks attributes that came without XCLIENT, for example with IMAP's ID. Returns false for control characters, and for an invalid address, port or TTL.
    /// </summary>
    public static bool TryCreate(IReadOnlyDictionary<string, string> attributes, out Xclient? xclient)
    {
        var read = new Xclient(attributes.Where(pair => pair.Value.Length > 0).ToDictionary(StringComparer.Ordinal));
        var isValid = read.Attributes.Values.All(value => value.Length <= ValueLimit && !value.Any(char.IsControl))
            && (!read.Attributes.ContainsKey("ADDR") || read.Address is not null)
            && (!read.Attributes.ContainsKey("PORT") || read.Port is not null)
            && (!read.Attributes.ContainsKey("DESTADDR") || read.DestinationAddress is not null)
            && (!read.Attributes.ContainsKey("DESTPORT") || read.DestinationPort is not null)
            && (!read.Attributes.ContainsKey("TTL") || read.TimeToLive is not null);
        xclient = isValid ? read : null;
        return isValid;
    }

    /// <summary>
    /// Returns the text after <c>XCLIENT </c>: the attributes that the peer supports, in the given order. The text is empty if the peer supports none of the
    /// attributes.
    /// </summary>
    /// <param name="offered">The names in the peer's XCLIENT capability, in any case.</param>
    public static string Format(IEnumerable<KeyValuePair<string, string>> attributes, IReadOnlyCollection<string> offered) =>
        string.Join(' ', attributes
            .Where(attribute => offered.Contains(attribute.Key, StringComparer.OrdinalIgnoreCase))
            .Select(attribute => $"{attribute.Key}={(attribute.Value.Length == 0 ? "[UNAVAILABLE]" : Xtext.Encode(attribute.Value))}"));

    /// <summary>Writes an address in the form of SMTP and LMTP, in which IPv6 addresses have the prefix <c>IPV6:</c>.</summary>
    public static string FormatAddress(IPAddress address) =>
        AddressText.Plain(address) is var plain && plain.AddressFamily == AddressFamily.InterNetworkV6 ? $"IPV6:{plain}" : plain.ToString();

    private static readonly SearchValues<char> NameCharacters = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz-");

    private static bool TryReadValue(ReadOnlySpan<char> encoded, out string? value)
    {
        value = null;
        if (encoded.Equals("[UNAVAILABLE]", StringComparison.OrdinalIgnoreCase) || encoded.Equals("[TEMPUNAVAIL]", StringComparison.OrdinalIgnoreCase))
        {
            return true;
        }

        var isValid = Xtext.TryDecode(encoded, out var decoded) && !decoded.Any(char.IsControl);
        value = isValid ? decoded : null;
        return isValid;
    }

    // In SMTP, IPv6 addresses must have the prefix IPV6:, but in POP3 they have no prefix.
    private static bool TryParseAddress(string text, out IPAddress address)
    {
        var isTagged = text.StartsWith("IPV6:", StringComparison.OrdinalIgnoreCase);
        return AddressText.TryParseIPv6(isTagged ? text.AsSpan("IPV6:".Length) : text, out address)
            || (!isTagged && AddressText.TryParseIPv4(text, out address));
    }

    private IPAddress? TryGetAddress(string name) =>
        Attributes.TryGetValue(name, out var text) && TryParseAddress(text, out var address) ? address : null;

    private int? TryGetNumber(string name, int most) =>
        Attributes.TryGetValue(name, out var text) && int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number <= most
            ? number
            : null;
}
