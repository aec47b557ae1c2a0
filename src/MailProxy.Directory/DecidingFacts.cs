namespace MailProxy.Directory;

/// <summary>
/// The properties of a connection that can change a directory's answer, and so are part of the cache key. The credentials, the protocol and the use of TLS are
/// not listed here, because the answers of every directory depend on them.
/// </summary>
[Flags]
public enum DecidingFacts
{
    None = 0,

    ClientAddress = 1,

    Listener = 2,

    /// <summary>The host name that the client sent in the TLS handshake (SNI).</summary>
    ServerName = 4,

    /// <summary>The proxy's own IP address on the client's connection.</summary>
    LocalAddress = 8,

    /// <summary>The number of logins that the client has tried on this connection.</summary>
    Attempt = 16,

    /// <summary>The version and the cipher suite of TLS, and the client's certificate.</summary>
    Tls = 32,

    All = ClientAddress | Listener | ServerName | LocalAddress | Attempt | Tls,
}
