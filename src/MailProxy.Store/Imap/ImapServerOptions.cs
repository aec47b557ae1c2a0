namespace MailProxy.Store.Imap;

/// <summary>Name, TLS and limits of the store's IMAP server.</summary>
public sealed class ImapServerOptions
{
    /// <summary>The host name that is sent in the greeting.</summary>
    public string HostName { get; set; } = "localhost";

    /// <summary>The certificate and settings for STARTTLS, or null if STARTTLS is not offered.</summary>
    public ServerTls? StartTls { get; set; }

    /// <summary>
    /// The maximum size in octets of a message that APPEND accepts. Clients see this limit as APPENDLIMIT (RFC 7889). Large providers accept messages of 25 to
    /// 150 MB.
    /// </summary>
    public long MessageLimit { get; set; } = 100L * 1024 * 1024;

    /// <summary>The time limit for the login. Dovecot allows 3 minutes, but proxies need less time than mail programs.</summary>
    public TimeSpan BeforeLoginLimit { get; set; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// A session ends after this time without input from the client, even during IDLE. RFC 9051 5.4 requires at least 30 minutes, and clients renew IDLE every
    /// 29 minutes.
    /// </summary>
    public TimeSpan IdleLimit { get; set; } = TimeSpan.FromMinutes(35);

    /// <summary>The time limit for a client to read waiting responses, or to send the next octets of a literal.</summary>
    public TimeSpan StallLimit { get; set; } = TimeSpan.FromMinutes(30);

    /// <summary>A connection ends after this many failed logins.</summary>
    public int FailedLogins { get; set; } = 3;

    /// <summary>
    /// The maximum number of commands before login. After login, it is the maximum number of BAD commands in a row. Beyond the limit, the connection is closed.
    /// </summary>
    public int JunkCommands { get; set; } = 50;
}
