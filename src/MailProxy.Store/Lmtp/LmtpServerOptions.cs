namespace MailProxy.Store.Lmtp;

/// <summary>Name, TLS and limits of the store's LMTP server.</summary>
public sealed record LmtpServerOptions
{
    /// <summary>The host name that is sent in the greeting.</summary>
    public required string HostName { get; init; }

    /// <summary>The certificate and settings for STARTTLS, or null if STARTTLS is not offered.</summary>
    public ServerTls? StartTls { get; init; }

    /// <summary>The maximum size of a message in octets, announced as SIZE (RFC 1870).</summary>
    public long MessageSizeLimit { get; init; } = 100L * 1024 * 1024;

    /// <summary>The maximum number of recipients of a message. RFC 5321 4.5.3.1.8 requires at least 100 recipients.</summary>
    public int RecipientLimit { get; init; } = 1_000;

    /// <summary>The longest allowed silence between two commands. RFC 5321 4.5.3.2.7 requires at least 5 minutes.</summary>
    public TimeSpan IdleLimit { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The longest allowed silence within a message. It is longer than the 5 minutes for which a proxy waits for the sender.</summary>
    public TimeSpan DataIdleLimit { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The time limit for a client to read waiting replies.</summary>
    public TimeSpan WriteLimit { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The time limit of a TLS handshake, which needs a few round trips.</summary>
    public TimeSpan HandshakeLimit { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>A session ends after this many refused commands in a row, so that a broken proxy cannot repeat them for ever.</summary>
    public int JunkLimit { get; init; } = 20;
}
