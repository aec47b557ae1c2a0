namespace MailProxy.EndToEnd.Tests.Dovecot;

/// <summary>Stores that require a PROXY header, followed by TLS.</summary>
public sealed class DovecotBehindProxyHeader : DovecotCluster
{
    private protected override DovecotTls Tls => DovecotTls.Required;

    private protected override bool HasProxyHeader => true;
}
