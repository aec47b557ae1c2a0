namespace MailProxy.Transport.Tls;

public enum ListenerTlsMode
{
    None,

    /// <summary>Clients start TLS with the command STARTTLS or STLS.</summary>
    StartTls,

    /// <summary>The connection is encrypted from its first byte.</summary>
    Implicit,
}
