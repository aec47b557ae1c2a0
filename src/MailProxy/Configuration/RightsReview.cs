namespace MailProxy.Configuration;

/// <summary>Says which of an operator's rights a compromised proxy or store would have (docs/security.md).</summary>
internal static class RightsReview
{
    private const string Advice = "See 'Separate the rights' in docs/security.md.";

    public static IEnumerable<string> FindNotes(ProxyConfig config)
    {
        // Without a certificate, the admin API is on loopback.
        if (config.Routing.Mode != RoutingMode.Consul || config.Admin is not { IsOn: true, Certificate: not null })
        {
            yield break;
        }

        if (config.Admin.TrustedOperators.Count == 0)
        {
            yield return $"Admin:TrustedOperators: it is empty, so what lies on one proxy can run every command at all nodes. {Advice}";
        }

        if (!config.Stores.FixedStores().Any())
        {
            yield return "Stores:Access: it fixes no store's address and login, so a reference store's Consul token can get other stores' users "
                + $"and passwords. {Advice}";
        }
    }

    public static IEnumerable<string> FindNotes(StoreConfig config)
    {
        var hasMoveApi = config.Listeners.Exists(listener => listener.Protocol == StoreProtocol.Http);
        if (hasMoveApi && config.Access is { TrustedClients.Count: > 0, TrustedOperators.Count: 0 })
        {
            yield return $"Access:TrustedOperators: it is empty, so each proxy's certificate can move and erase users. {Advice}";
        }
    }
}
