namespace MailProxy.Certificates.Acme;

/// <summary>The proxy that needs a certificate.</summary>
/// <param name="Consul">Where the proxies share the certificate. Null for a proxy that runs without Consul.</param>
internal sealed record AcmeNode(string Name, string HostName, AcmeOptions Acme, ConsulOptions? Consul)
{
    /// <summary>Lists the directory's domains, for <c>Acme:CustomerNames</c>.</summary>
    public Func<CancellationToken, Task<UserListing>> ListDomainsAsync { get; init; } = _ => Task.FromResult(UserListing.Failed("there is no directory"));
}
