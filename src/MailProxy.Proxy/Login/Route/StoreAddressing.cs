using System.Collections.Frozen;

namespace MailProxy.Proxy.Login.Route;

/// <summary>
/// Finds a user's store when the directory gives a network address instead of a store id. If no known store has the address, the proxy treats the address as a
/// separate store. A pin (a routing rule for one user) can still send the user to another store.
/// </summary>
internal sealed class StoreAddressing(IRouter router, StoreLegOptions options)
{
    // The maximum number of addresses in the cache, which is emptied when it is full. Directories hardly ever name so many addresses.
    private const int MostNamed = 10_000;

    private readonly ConcurrentDictionary<(string Id, StoreService Service), StoreNode> _named = new();

    /// <summary>Returns the id or network address of the store that the directory names for the user. Returns null if the directory names none.</summary>
    public string? HomeOf(DirectoryUser user, MailProtocol protocol)
    {
        if (user.Home is not null || user.Address is not { } address)
        {
            return user.Home;
        }

        return Find(address.Host, address.Port, protocol) is { } known ? known.Id : IsRelayed(protocol) ? HostOnly(router.Stores, address) : address.ToString();
    }

    /// <summary>
    /// A route may lead to an address that belongs to no known store. This method then treats the address as a separate store, and returns a route to it. Other
    /// routes are returned unchanged.
    /// </summary>
    public RouteDecision Complete(RouteDecision decision, DirectoryUser user, string? home, MailProtocol protocol) =>
        decision is { Outcome: RouteOutcome.NoRoute, Reason: RouteReason.DirectoryHome } && decision.StoreId == home
            && user.Home is null && user.Address is { } address && home == address.ToString()
            ? decision with { Outcome = RouteOutcome.Routed, Store = NodeOf(home, address, protocol), Detail = "address from the directory" }
            : decision;

    /// <summary>Finds a known store by its id or one of its addresses. Returns null if there is none.</summary>
    /// <param name="port">The port that the store must have, or null to accept any port.</param>
    public StoreNode? Find(string host, int? port, MailProtocol protocol)
    {
        var stores = router.Stores;
        return stores.FirstOrDefault(store => store.Id == host)
            ?? stores.FirstOrDefault(store => store.Candidates.Any(candidate => Has(candidate, host, port, protocol)));
    }

    private static bool Has(StoreCandidate candidate, string host, int? port, MailProtocol protocol) =>
        candidate.Address.Equals(host, StringComparison.OrdinalIgnoreCase)
        && ServicesOf(protocol).Any(service => candidate.Ports.TryGetValue(service, out var known) && (port is null || known == port));

    // Always returns the same object for an address, because the object remembers whether the address works.
    private StoreNode NodeOf(string id, StoreAddress address, MailProtocol protocol)
    {
        if (_named.Count >= MostNamed)
        {
            _named.Clear();
        }

        return _named.GetOrAdd((id, ServicesOf(protocol)[0]), static (key, of) => new StoreNode(
            key.Id, of.address.Host, FrozenDictionary.ToFrozenDictionary([KeyValuePair.Create(key.Service, of.address.Port)]), of.tls, null, StoreState.Online),
            (address, tls: options.AddressTls));
    }

    // Finds the store for incoming mail. The ports are not compared: the directory names an SMTP port, but stores receive mail on their LMTP port. Returns null
    // if no store has this host, or if several have it.
    private static string? HostOnly(IReadOnlyCollection<StoreNode> stores, StoreAddress address) =>
        stores.Where(store => store.Candidates.Any(candidate => candidate.Address.Equals(address.Host, StringComparison.OrdinalIgnoreCase))).Take(2)
            .ToArray() is [var only] ? only.Id : null;

    private static bool IsRelayed(MailProtocol protocol) => protocol is MailProtocol.Mx or MailProtocol.Lmtp;

    private static StoreService[] ServicesOf(MailProtocol protocol) => protocol switch
    {
        MailProtocol.Imap => [StoreService.Imap, StoreService.Imaps],
        MailProtocol.Pop3 => [StoreService.Pop3, StoreService.Pop3s],
        MailProtocol.Submission => [StoreService.Submission],
        MailProtocol.Sieve => [StoreService.Sieve],
        _ => [StoreService.Lmtp, StoreService.Smtp],
    };
}
