namespace MailProxy.Store.Pop3;

/// <summary>Name, TLS and limits of the store's POP3 server.</summary>
public sealed record Pop3ServerOptions
{
    /// <summary>The host name that is sent in the greeting.</summary>
    public required string HostName { get; init; }

    /// <summary>The certificate and settings for STLS, or null if STLS is not offered.</summary>
    public ServerTls? StartTls { get; init; }

    public Pop3Options Logins { get; init; } = new();

    /// <summary>The longest allowed silence of a client. RFC 1939 3 requires at least 10 minutes after login.</summary>
    public TimeSpan IdleLimit { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// The time limit for the login, counted from the connection's start. Proxies log in at once, and other clients must not keep a connection for long.
    /// </summary>
    public TimeSpan LoginLimit { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The time limit for a client to read a piece of output. A client that pauses gets as long as an idle one.</summary>
    public TimeSpan WriteLimit { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The time limit of a TLS handshake, which needs a few round trips.</summary>
    public TimeSpan HandshakeLimit { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// A session ends after this many bad commands. A command is bad if it is unknown, or not allowed in the session's state. Good clients may try a few
    /// unknown commands, and only broken programs send many.
    /// </summary>
    public int JunkLimit { get; init; } = 20;

    /// <summary>A session ends after this many failed logins. If a proxy's login fails, its configuration is wrong, so more attempts do not help.</summary>
    public int FailedLoginLimit { get; init; } = 3;
}
