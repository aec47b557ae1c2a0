namespace MailProxy.EndToEnd.Tests.Dovecot;

/// <summary>Stores that require TLS. store-1 uses STARTTLS, and store-2 uses implicit TLS.</summary>
public sealed class DovecotOverTls : DovecotCluster
{
    private protected override DovecotTls Tls => DovecotTls.Required;
}
