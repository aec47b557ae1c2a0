namespace MailProxy.Protocols.Sasl;

/// <summary>
/// The first message of a client in SASL XOAUTH2, the predecessor of OAUTHBEARER (Google, "The SASL XOAUTH2 Mechanism"). <c>^A</c> is the octet 1:
/// <code>
/// message = "user=" name ^A "auth=Bearer " token ^A ^A
/// </code>
/// </summary>
/// <param name="User">The name of the user, 1 to 255 octets.</param>
/// <param name="Token">A valid <see cref="BearerToken"/>. The caller must zero the token after use.</param>
public sealed record SaslXOAuth2(string User, byte[] Token)
{
    private const byte Separator = 1;

    private static ReadOnlySpan<byte> UserKey => "user="u8;

    private static ReadOnlySpan<byte> AuthKey => "auth="u8;

    /// <summary>
    /// Parses a decoded message. The result is Malformed if the form is wrong or there is no valid <see cref="BearerToken"/>. The user name must be UTF-8
    /// without control characters, and have 1 to 255 octets.
    /// </summary>
    public static ReadStatus TryParse(ReadOnlySpan<byte> message, out SaslXOAuth2? bearer)
    {
        bearer = null;
        var end = message.IndexOf(Separator);
        if (end < 0 || !message.StartsWith(UserKey) || message is not [.., Separator, Separator])
        {
            return ReadStatus.Malformed;
        }

        var user = message[UserKey.Length..end];
        var rest = message[(end + 1)..];
        if (user.IsEmpty || !SaslText.IsText(user, SaslText.NameLimit) || rest.Length < AuthKey.Length + 2 || !rest.StartsWith(AuthKey)
            || !BearerToken.TryRead(rest[AuthKey.Length..^2], out var token))
        {
            return ReadStatus.Malformed;
        }

        bearer = new(Encoding.UTF8.GetString(user), token.ToArray());
        return ReadStatus.Done;
    }

    /// <summary>
    /// Returns the message, which the caller must still encode in base64. The caller must zero the message after use. Pass only values that
    /// <see cref="TryParse"/> would accept.
    /// </summary>
    public byte[] ToMessage() => [.. UserKey, .. Encoding.UTF8.GetBytes(User), Separator, .. AuthKey, .. "Bearer "u8, .. Token, Separator, Separator];

    /// <summary>Returns a text without the token, because the text may be logged.</summary>
    public override string ToString() => $"SaslXOAuth2 {{ User = {User}, Token = *** }}";
}
