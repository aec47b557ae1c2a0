namespace MailProxy.Protocols.Sasl;

/// <summary>The message of SASL PLAIN (RFC 4616): <c>[authzid] NUL authcid NUL passwd</c>.</summary>
/// <param name="AuthorizationId">The user to act as; empty if it is the same as <paramref name="AuthenticationId"/>.</param>
/// <param name="AuthenticationId">The user to whom the password belongs.</param>
/// <param name="Password">The password in UTF-8. The caller must zero the password after use.</param>
public sealed record SaslPlain(string AuthorizationId, string AuthenticationId, byte[] Password)
{
    // The maximum length of a password in octets. Some clients send OAuth tokens as passwords, so passwords may be as long as tokens.
    private const int PasswordLimit = 8_192;

    /// <summary>
    /// Parses a decoded message. The result is Malformed if there are not three parts, or if the user name or the password is empty. All parts must be UTF-8
    /// without control characters. Names may have up to 255 octets, and passwords up to 8,192.
    /// </summary>
    public static ReadStatus TryParse(ReadOnlySpan<byte> message, out SaslPlain? plain)
    {
        plain = null;
        var first = message.IndexOf((byte)0);
        var second = first < 0 ? -1 : message[(first + 1)..].IndexOf((byte)0);
        if (second < 0)
        {
            return ReadStatus.Malformed;
        }

        var authorizationId = message[..first];
        var authenticationId = message.Slice(first + 1, second);
        var password = message[(first + second + 2)..];
        if (authenticationId.IsEmpty || password.IsEmpty
            || !SaslText.IsText(authorizationId, SaslText.NameLimit) || !SaslText.IsText(authenticationId, SaslText.NameLimit)
            || !SaslText.IsText(password, PasswordLimit))
        {
            return ReadStatus.Malformed;
        }

        plain = new(Encoding.UTF8.GetString(authorizationId), Encoding.UTF8.GetString(authenticationId), password.ToArray());
        return ReadStatus.Done;
    }

    /// <summary>Returns the message, which the caller must still encode in base64.</summary>
    public byte[] ToMessage()
    {
        var nameLength = Encoding.UTF8.GetByteCount(AuthorizationId);
        var message = new byte[nameLength + 1 + Encoding.UTF8.GetByteCount(AuthenticationId) + 1 + Password.Length];
        Encoding.UTF8.GetBytes(AuthorizationId, message);
        Encoding.UTF8.GetBytes(AuthenticationId, message.AsSpan(nameLength + 1));
        Password.CopyTo(message, message.Length - Password.Length);
        return message;
    }

    /// <summary>Returns a text without the password, because the text may be logged.</summary>
    public override string ToString() => $"SaslPlain {{ AuthorizationId = {AuthorizationId}, AuthenticationId = {AuthenticationId}, Password = *** }}";
}
