namespace MailProxy.Protocols.Sasl;

/// <summary>
/// Checks OAuth access tokens (RFC 6750 2.1): <c>b64token = 1*( ALPHA / DIGIT / "-" / "." / "_" / "~" / "+" / "/" ) *"="</c>. A token has no character that
/// could end a line, a SASL key or an HTTP header.
/// </summary>
public static class BearerToken
{
    /// <summary>
    /// The maximum length of a token or password in octets. Some providers' tokens have 4 KB. A token of 8,192 octets, encoded in base64, still fits into a
    /// line of 12,288 octets.
    /// </summary>
    public const int Limit = 8_192;

    private static readonly SearchValues<byte> Alphabet =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~+/"u8);

    // The name of the authentication scheme, whose case does not matter (RFC 7235 2.1).
    private static ReadOnlySpan<byte> Scheme => "Bearer "u8;

    public static bool IsValid(ReadOnlySpan<byte> token) =>
        token.Length <= Limit && token.TrimEnd((byte)'=') is { IsEmpty: false } text && text.IndexOfAnyExcept(Alphabet) < 0;

    /// <summary>Reads the token from <c>Bearer TOKEN</c>, as in an HTTP Authorization header and in the SASL mechanisms OAUTHBEARER and XOAUTH2.</summary>
    /// <param name="token">The token, which is a slice of <paramref name="credentials"/> and not a copy.</param>
    public static bool TryRead(ReadOnlySpan<byte> credentials, out ReadOnlySpan<byte> token)
    {
        token = default;
        if (credentials.Length <= Scheme.Length || !Ascii.EqualsIgnoreCase(credentials[..Scheme.Length], Scheme))
        {
            return false;
        }

        // There may be several spaces between the scheme and the token (RFC 7235 2.1).
        var rest = credentials[Scheme.Length..].TrimStart((byte)' ');
        if (!IsValid(rest))
        {
            return false;
        }

        token = rest;
        return true;
    }
}
