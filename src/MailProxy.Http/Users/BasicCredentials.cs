using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text.Unicode;

namespace MailProxy.Http.Users;

/// <summary>
/// User name and password of an Authorization header, <c>"Basic" 1*SP token68</c> (RFC 7617 2). The decoded octets are <c>user-id ":" password</c> in UTF-8,
/// because the server's challenge asks for UTF-8. Neither the name nor the password may have control characters.
/// </summary>
/// <param name="User">The user name as the client wrote it, which is never empty.</param>
/// <param name="Password">The password, which the caller disposes.</param>
internal sealed record BasicCredentials(string User, Secret Password)
{
    private const string Scheme = "Basic";
    private const string Blanks = " \t";

    // The maximum length of the base64 credentials in octets. SASL has the same limit (RFC 4954 4).
    private const int MaxTokenLength = 12_288;

    /// <summary>Returns null if the header has no well-formed Basic credentials.</summary>
    public static BasicCredentials? TryParse(string? header)
    {
        var value = header.AsSpan().Trim(Blanks);
        if (!value.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) || value[Scheme.Length..] is not [' ' or '\t', .. var rest]
            || rest.TrimStart(Blanks) is not { Length: <= MaxTokenLength } token)
        {
            return null;
        }

        var octets = new byte[Base64.GetMaxDecodedFromUtf8Length(token.Length)];
        try
        {
            return Convert.TryFromBase64Chars(token, octets, out var length) ? Split(octets.AsSpan(0, length)) : null;
        }
        finally
        {
            CryptographicOperations.ZeroMemory(octets);
        }
    }

    public string ToHeader() => $"{Scheme} {Convert.ToBase64String([.. Encoding.UTF8.GetBytes($"{User}:"), .. Password.Octets.Span])}";

    private static BasicCredentials? Split(ReadOnlySpan<byte> octets)
    {
        var colon = octets.IndexOf((byte)':');
        if (colon <= 0 || octets.IndexOfAnyInRange((byte)0, (byte)0x1F) >= 0 || octets.Contains((byte)0x7F))
        {
            return null;
        }

        // Some programs write Latin-1, although the server has asked for UTF-8.
        var encoding = Utf8.IsValid(octets) ? Encoding.UTF8 : Encoding.Latin1;
        var user = encoding.GetString(octets[..colon]);
        if (user.Any(char.IsControl))
        {
            return null;
        }

        var password = octets[(colon + 1)..].ToArray();
        return new BasicCredentials(user, new Secret(encoding == Encoding.UTF8 ? password : Encoding.Convert(encoding, Encoding.UTF8, password)));
    }
}
