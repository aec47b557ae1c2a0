namespace MailProxy.Setup.Connections;

/// <summary>Warns of ports at which a store applies its blocklists, limits and penalties to the proxy, and not to the clients.</summary>
internal static class HiddenClientsWarning
{
    /// <summary>Prints one warning for all ports that have the same remedy.</summary>
    public static void Print(TrialReport report, StoreNode store, StoreCandidate server, IReadOnlyDictionary<StoreService, HiddenClients> ports)
    {
        foreach (var group in ports.Keys.Order().GroupBy(service => AdviceFor(service, ports[service])))
        {
            var names = string.Join(", ", group).ToLowerInvariant();
            report.Warn($"store {store.Id}: {server.Address} takes each client for this proxy ({names})", group.Key);
        }
    }

    private static string AdviceFor(StoreService service, HiddenClients why) => (why, service) switch
    {
        (HiddenClients.ImplicitSieve, _) => "Set the store's 'tls' to starttls, or use the PROXY protocol (docs/stores.md).",
        (_, StoreService.Smtp or StoreService.Submission) =>
            "In Postfix's main.cf, add 'smtpd_authorized_xclient_hosts = ' with the proxies' addresses. For other servers, see docs/stores.md.",
        _ => "In Dovecot, add 'login_trusted_networks = ' with the proxies' addresses. For other servers, see docs/stores.md.",
    };
}
