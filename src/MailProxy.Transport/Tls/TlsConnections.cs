namespace MailProxy.Transport.Tls;

public static class TlsConnections
{
    /// <summary>
    /// Returns the connection's TLS feature, or null if the connection does not support TLS. Sessions call this often, so it uses the indexer of Features,
    /// which is several times faster than the generic Get method.
    /// </summary>
    public static ITlsFeature? Tls(this ConnectionContext connection) => (ITlsFeature?)connection.Features[typeof(ITlsFeature)];
}
