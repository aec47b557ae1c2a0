namespace MailProxy.EndToEnd.Tests.Dovecot;

/// <summary>Whether the Dovecots of a cluster require TLS.</summary>
internal enum DovecotTls
{
    /// <summary>No TLS.</summary>
    None,

    /// <summary>Debian's default: only a password from another machine needs TLS.</summary>
    Offered,

    /// <summary>STARTTLS on the plain ports, and implicit TLS on the ports that are registered for it.</summary>
    Required,
}
