namespace MailProxy.Store.Mime;

/// <summary>The value of Content-Type (RFC 2045 5.1) or Content-Disposition (RFC 2183 2). Each char stands for one octet.</summary>
/// <param name="Value">The value before the parameters, without white space and comments. The value may be empty.</param>
/// <param name="All">The parameters, with their names as written, and their values without quotes. Parameters that were split are joined (RFC 2231 3).</param>
/// <param name="IsCut">True if the field has as many parameters as are read, or more.</param>
internal sealed record MimeParameters(string Value, IReadOnlyList<(string Name, string Value)> All, bool IsCut)
{
    /// <summary>Returns a parameter as written, or null.</summary>
    public string? Octets(string name) => All.FirstOrDefault(parameter => parameter.Name.Equals(name, StringComparison.OrdinalIgnoreCase)).Value;

    /// <summary>Returns a decoded parameter, or null. It may be encoded as RFC 2231 4 says, or as encoded words, which many programs write.</summary>
    public string? Text(string name)
    {
        if (Octets(name + "*") is not { } encoded)
        {
            return Octets(name) is { } plain ? EncodedWords.Decode(plain) : null;
        }

        var pieces = encoded.Split('\'', 3);
        var octets = new ArrayBufferWriter<byte>();
        EncodedWords.Unescape(pieces.Length == 3 ? pieces[2] : encoded, '%', octets);
        return MimeCharsets.Decode(octets.WrittenSpan, pieces.Length == 3 ? pieces[0] : null);
    }
}
