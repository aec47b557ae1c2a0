namespace MailProxy.Configuration;

/// <summary>
/// Finds the warnings of <c>mailproxy check</c>: problems that don't prevent a node's start. An expired certificate is such a problem: mail programs refuse it,
/// but the proxy can still start and get mail from other servers.
/// </summary>
internal static class ConfigurationReview
{
    /// <summary>Returns the problems of a proxy's configuration, one sentence each. Contacts no server.</summary>
    public static IEnumerable<string> Find(ProxyConfig config) => CertificateReview.Find(config, DateTimeOffset.UtcNow).Concat(HomeReview.Find(config))
        .Concat(PeerReview.Find(config)).Concat(ListReview.Find(config))
        .Concat(config.Tls.FindFolderProblems().Select(problem => $"Tls:Folder: {problem}"))
        .Concat((config.Transport == TransportKind.Portable || config.Http.Tls) && config.Tls.HasOnlyDheCiphers()
            ? ["Tls:Ciphers: HTTPS and the portable transport have no DHE, so they refuse all clients with TLS 1.2. Add ECDHE ciphers."] : []);

    /// <summary>Returns the problems of a store's configuration, one sentence each. Contacts no server.</summary>
    public static IEnumerable<string> Find(StoreConfig config)
    {
        var address = config.Node.ReachableAddress;
        var found = CertificateReview.Find(config, DateTimeOffset.UtcNow).Concat(PeerReview.Find(config));
        return config.Listeners.Exists(listener => listener.Tls != ListenerTlsMode.None) && !CertificateReview.IsValidFor(config.Tls.Certificate!, address)
            ? found.Append($"Tls:Certificate: the certificate is not valid for '{address}', the address at which proxies connect (Node:Address, else Node:HostName), so they refuse it.")
            : found;
    }
}
