using MailProxy.Moves.Ledger;

namespace MailProxy.Operations.Users;

/// <summary><c>mailproxy domain list</c>.</summary>
internal static class DomainsOperation
{
    public static async Task<DomainsAnswer> ListAsync(OperationCall call, DomainsRequest _)
    {
        var routing = call.Cluster.Settings.Routing;
        var routes = routing.Mode == RoutingMode.Consul
            ? await ReadKeysAsync(call)
            : routing.Stores.SelectMany(store => store.Domains, (store, domain) => new DomainRoute(domain, store.Id));
        return new([.. routes.OrderBy(route => route.Domain, StringComparer.OrdinalIgnoreCase)]);
    }

    private static async Task<IEnumerable<DomainRoute>> ReadKeysAsync(OperationCall call)
    {
        using var ledgers = new RouteLedgers(call.Cluster.Settings.Consul, call.Cluster.Time);
        return (await ledgers.ListDomainsAsync(call.Stop)).Select(key => new DomainRoute(key.Domain, key.Store));
    }
}

public sealed record DomainsRequest : Request<DomainsAnswer>;

public sealed record DomainsAnswer(IReadOnlyList<DomainRoute> Domains) : Answer
{
    internal override string ToText()
    {
        if (Domains.Count == 0)
        {
            return "No domain has a route of its own.";
        }

        var table = new TextTable("DOMAIN", "STORE");
        foreach (var route in Domains)
        {
            table.Add(route.Domain, route.Store ?? "(the key names no store; correct it)");
        }

        return table.ToString();
    }
}

/// <param name="Store">Null if the domain's key in Consul names no store.</param>
public sealed record DomainRoute(string Domain, string? Store);
