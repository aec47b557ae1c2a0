using System.Buffers;

namespace MailProxy.Http.Users;

/// <summary>Reads the token of an Authorization header, <c>"Bearer" 1*SP b64token</c> (RFC 6750 2.1).</summary>
internal static class BearerCredentials
{
    // The maximum length of a token in octets. The proxy's mail protocols have the same limit.
    private const int MaxTokenLength = 8_192;

    private static readonly SearchValues<char> Alphabet = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~+/");

    /// <summary>Returns the token, which the caller disposes, or null if the header has none.</summary>
    public static Secret? TryParse(string? header) =>
        header?.StartsWith("Bearer", StringComparison.OrdinalIgnoreCase) == true
            && AuthenticationHeaderValue.TryParse(header, out var value)
            && value.Scheme.Equals("Bearer", StringComparison.OrdinalIgnoreCase)
            && value.Parameter is { Length: <= MaxTokenLength } token
            && token.TrimEnd('=') is { Length: > 0 } text
            && !text.AsSpan().ContainsAnyExcept(Alphabet)
                ? new Secret(Encoding.ASCII.GetBytes(token))
                : null;
}
