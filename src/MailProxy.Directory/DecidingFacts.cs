namespace MailProxy.Directory;

/// <summary>
/// The properties of a connection on which a directory's answer can depend. Such properties become part of the cache key. The credentials, the protocol and the
/// use of TLS are not listed here, because they matter for every directory.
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
