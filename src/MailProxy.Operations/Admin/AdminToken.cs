using System.Security.Cryptography;

namespace MailProxy.Operations.Admin;

/// <summary>The token of the admin API. <see cref="ToString"/> returns <c>***</c>, so that no log shows the token.</summary>
public sealed class AdminToken
{
    /// <summary>Minimum length of a token. 16 random base64 characters are 96 bits, which nobody guesses over a network.</summary>
    public const int LeastLength = 16;

    /// <summary>Maximum length of a token. If a file has more octets than this, the setting probably names the wrong file.</summary>
    public const int MostLength = 512;

    private readonly string? _text;
    private readonly byte[] _digest;

    private AdminToken(string text) => (_text, _digest) = (text, SHA256.HashData(Encoding.ASCII.GetBytes(text)));

    private AdminToken(byte[] digest) => _digest = digest;

    /// <summary>The SHA-256 of the token, in hexadecimal. A node needs no more to check it.</summary>
    public string Digest => Convert.ToHexStringLower(_digest);

    /// <summary>A token that is accepted too, but never sent, while one takes the place of the other. Otherwise null.</summary>
    public AdminToken? Second { get; private init; }

    /// <summary>Returns a token that can be checked, but not sent. Null if the text is no <see cref="Digest"/>.</summary>
    public static AdminToken? OfDigest(string digest) =>
        digest.Length == 2 * SHA256.HashSizeInBytes && digest.All(char.IsAsciiHexDigit) ? new(Convert.FromHexString(digest)) : null;

    /// <summary>Returns the reason why a text is not a valid token; null if it is valid. The message does not quote the text, which may be a secret.</summary>
    public static string? Problem(string text) => text switch
    {
        { Length: < LeastLength } => $"the token is shorter than {LeastLength} characters; make one: openssl rand -base64 24",
        { Length: > MostLength } => $"the token is longer than {MostLength} characters",
        _ when text.Any(character => character is < '!' or > '~') =>
            "the token has characters that are not allowed in an HTTP header, such as a space or a line end",
        _ => null,
    };

    /// <exception cref="ArgumentException">The text is not a valid token.</exception>
    public static AdminToken Of(string text, AdminToken? second = null) =>
        Problem(text) is { } problem ? throw new ArgumentException(problem, nameof(text)) : new AdminToken(text) { Second = second };

    /// <summary>A new token with 192 random bits.</summary>
    public static string Generate() => Convert.ToBase64String(RandomNumberGenerator.GetBytes(24)).Replace('+', '-').Replace('/', '_');

    /// <summary>
    /// Returns true if a text is the token. The comparison takes the same time for every text, so that its duration tells nothing about the token.
    /// </summary>
    public bool Is(string text) => CryptographicOperations.FixedTimeEquals(SHA256.HashData(Encoding.UTF8.GetBytes(text)), _digest) | Second?.Is(text) == true;

    /// <summary>Signs a text with this token (HMAC-SHA256). The signature is used in the cookie of the web console.</summary>
    /// <remarks>Both tokens sign, so that a sign-in with the second ends when that token does.</remarks>
    internal string Sign(string text) => Convert.ToHexString(HMACSHA256.HashData(_digest, Encoding.UTF8.GetBytes($"console {text}{Second?.Sign(text)}")));

    internal bool IsSigned(string text, string signature) =>
        CryptographicOperations.FixedTimeEquals(Encoding.ASCII.GetBytes(Sign(text)), Encoding.UTF8.GetBytes(signature));

    /// <summary>The token itself, for the Authorization header.</summary>
    internal string Reveal() => _text ?? throw new InvalidOperationException("Only the digest of this token is known.");

    public override string ToString() => "***";
}
