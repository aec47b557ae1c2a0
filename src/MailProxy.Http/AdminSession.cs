namespace MailProxy.Http;

/// <param name="Id">The session id in the logs of the proxy and the store.</param>
/// <param name="Protocol"><c>imap</c>, <c>imaps</c>, <c>pop3</c> ...</param>
/// <param name="Phase">The step that the session has reached, as log lines name it: <c>Authenticating</c>, <c>Splicing</c> ...</param>
/// <param name="Seconds">Seconds since the client connected.</param>
/// <param name="Client">The client's address and port.</param>
/// <param name="User">The user's name; null before the login.</param>
/// <param name="Store">The id of the user's store; null before the store has been found.</param>
/// <param name="Why">The routing rule that named the user's store.</param>
/// <param name="Tls">TLS version and cipher suite, or <c>none</c>.</param>
/// <param name="BytesIn">Octets received from the client.</param>
/// <param name="BytesOut">Octets sent to the client.</param>
/// <param name="Messages">Number of messages from this client that the relay accepted.</param>
/// <param name="IsEnding">True if the session was told to end, but is still open.</param>
public sealed record AdminSession(
    string Id, string Protocol, string Phase, double Seconds, string? Client, string? User, string? Store, string? Why, string Tls, long BytesIn, long BytesOut,
    int Messages, bool IsEnding);
