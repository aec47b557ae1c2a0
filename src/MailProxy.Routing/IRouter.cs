namespace MailProxy.Routing;

/// <summary>Finds the store of a user in the last known routes, without waiting for Consul.</summary>
public interface IRouter
{
    /// <param name="user">The user's canonical name.</param>
    /// <param name="directoryHome">The store that the directory names for the user, or null if the directory names no store.</param>
    RouteDecision Route(string user, string? directoryHome);

    /// <summary>Returns what each routing rule says about a user. The first rule that names a store decides.</summary>
    IReadOnlyList<RuleLook> Explain(string user, string? directoryHome)
    {
        var decision = Route(user, directoryHome);
        return [new RuleLook(decision.Reason, decision.Detail, decision.StoreId ?? "no store", decision.StoreId is not null)];
    }

    /// <summary>All known stores, even those that are offline.</summary>
    IReadOnlyCollection<StoreNode> Stores { get; }

    /// <summary>
    /// Raised after a change of the routes or stores. The event names the affected users. Each session of these users then checks whether its route has
    /// changed. Handlers must not block.
    /// </summary>
    event Action<RouteChange>? Changed;

    /// <summary>
    /// Reports that a login or delivery failed at the only server that is allowed to serve the user. The proxies then find out whether that server is dead.
    /// </summary>
    void ServerFailed(StoreNode store)
    {
        // If the stores come from the configuration file, every server of a store can serve the user, so there is nothing to report.
    }

    /// <summary>Ends what <see cref="ProxyPins.Confirm"/> began, because an operator has changed the user in the directory.</summary>
    void ForgetHome(string user)
    {
        // Static routes have no pins to remove.
    }

    /// <summary>For <c>/readyz?verbose</c>: the reason why there are no routes yet. Null if there are routes.</summary>
    string? Unreadiness { get; }

    /// <summary>How many users are on hold, and how many are being moved.</summary>
    UserMoves Moves => default;

    IReadOnlyList<string> HeldUsers => [];

    /// <summary>The note of each lock, by <see cref="LockNames">its name</see>. Each change gives a new object, and raises <see cref="Changed"/>.</summary>
    IReadOnlyDictionary<string, string> Locks => FrozenDictionary<string, string>.Empty;

    /// <summary>The time since Consul last confirmed the routes.</summary>
    TimeSpan ViewAge { get; }
}

/// <param name="Held">Users whose logins wait.</param>
/// <param name="Moving">Users who are being moved to another store. At the end of a move, the user is also on hold.</param>
public readonly record struct UserMoves(int Held, int Moving);
