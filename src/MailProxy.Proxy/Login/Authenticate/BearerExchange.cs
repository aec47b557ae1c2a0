namespace MailProxy.Proxy.Login.Authenticate;

/// <summary>
/// Logs users in with a token instead of a password, by OAUTHBEARER (RFC 7628) or XOAUTH2. If the directory refuses the token, the client first gets the reason
/// in JSON. The client must acknowledge this JSON message, and then gets the normal refusal of the mail protocol.
/// </summary>
internal static class BearerExchange
{
    /// <summary>The SASL mechanisms that use tokens, in order of preference.</summary>
    public static IReadOnlyList<string> Mechanisms { get; } = ["OAUTHBEARER", "XOAUTH2"];

    /// <summary>
    /// Returns the credentials in the client's message, or null if the message is invalid. With OAUTHBEARER the user name may be empty, because the token names
    /// the user.
    /// </summary>
    /// <param name="message">The client's message, decoded from base64. This method overwrites the message with zeros.</param>
    public static LoginAttempt? Read(string mechanism, byte[] message, SaslExchange exchange)
    {
        var (name, token) = mechanism == "XOAUTH2" ? ReadXOAuth2(message) : ReadOAuthBearer(message);
        Array.Clear(message);
        return token is null ? null : new LoginAttempt(name, "", new Secret(token), mechanism) { Exchange = exchange };
    }

    private static (string Name, byte[]? Token) ReadOAuthBearer(byte[] message) =>
        SaslOAuthBearer.TryParse(message, out var bearer) == ReadStatus.Done && bearer is not null ? (bearer.AuthorizationId, bearer.Token) : ("", null);

    private static (string Name, byte[]? Token) ReadXOAuth2(byte[] message) =>
        SaslXOAuth2.TryParse(message, out var bearer) == ReadStatus.Done && bearer is not null ? (bearer.User, bearer.Token) : ("", null);
}
