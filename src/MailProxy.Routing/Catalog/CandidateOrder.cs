namespace MailProxy.Routing.Catalog;

/// <summary>
/// Sorts the servers of a store for one user, by weighted rendezvous hashing. The user's name is hashed with each server's address, and the server with the
/// highest result comes first. All proxies therefore send a user to the same server, which has the user's mailbox in its cache. If the servers share a file
/// system, this also prevents two of them from writing to the same mailbox. If a server fails, only the users of that server go to another one.
/// </summary>
public static class CandidateOrder
{
    // The hash is FNV-1a with 64 bits, followed by the finalizer of splitmix64. FNV alone mixes the last letters of a text badly.
    private const ulong Basis = 14695981039346656037;
    private const ulong Prime = 1099511628211;

    /// <summary>Lists the addresses that can be used for a service, in the order in which to try them.</summary>
    /// <param name="key">The text that decides the order: the user's name. A session that delivers mail to several users passes its session id instead.</param>
    public static IReadOnlyList<StoreCandidate> Of(StoreNode store, StoreService service, string key)
    {
        var all = store.Candidates;
        return all.Count != 1 ? ByScore(all, service, key) : all[0].MayDial(service) ? all : [];
    }

    /// <summary>
    /// Lists the store's addresses in the order in which a login tries them. If an address is down because it stopped answering logins, only a new login can
    /// show whether it works again. A few logins therefore try that address first, as a test. If the store has no other usable address, users who got no answer
    /// earlier may always retry.
    /// </summary>
    public static IReadOnlyList<StoreCandidate> ForLogin(StoreNode store, StoreService service, string key)
    {
        var order = Of(store, service, key);
        return order.Count < store.Candidates.Count ? WithTrial(store, service, key, order) : order;
    }

    // ByScore and WithTrial are methods of their own because their lambdas allocate closures. Most logins call neither method, and so avoid the allocation.
    private static IReadOnlyList<StoreCandidate> ByScore(IReadOnlyList<StoreCandidate> all, StoreService service, string key) =>
    [
        .. all.Where(candidate => candidate.MayDial(service)).OrderByDescending(candidate => Score(candidate, key))
            .ThenBy(candidate => candidate.Address, StringComparer.Ordinal),
    ];

    private static IReadOnlyList<StoreCandidate> WithTrial(StoreNode store, StoreService service, string key, IReadOnlyList<StoreCandidate> order) =>
        store.Candidates.FirstOrDefault(candidate => candidate.TakeTrial(service, key, order.Count == 0)) is { } trial
            ? [trial, .. order.Where(candidate => candidate != trial)] : order;

    // The score is -weight / ln(u), where u is a hash between 0 and 1. An address with twice the weight thus comes first for twice as many users.
    private static double Score(StoreCandidate candidate, string key)
    {
        var u = ((Hash(key, candidate) >> 11) + 0.5) / (1UL << 53);
        return candidate.Weight == 0 ? u - 1 : -candidate.Weight / Math.Log(u);
    }

    private static ulong Hash(string key, StoreCandidate candidate)
    {
        var hash = Add(Add(Basis, key), candidate.Address);
        foreach (var port in candidate.Ports.Values.Order())
        {
            hash = (hash ^ (uint)port) * Prime;
        }

        hash = (hash ^ (hash >> 30)) * 0xBF58476D1CE4E5B9;
        hash = (hash ^ (hash >> 27)) * 0x94D049BB133111EB;
        return hash ^ (hash >> 31);
    }

    private static ulong Add(ulong hash, string text)
    {
        foreach (var octet in Encoding.UTF8.GetBytes(text))
        {
            hash = (hash ^ octet) * Prime;
        }

        return (hash ^ 0xFF) * Prime;
    }
}
