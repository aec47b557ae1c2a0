namespace MailProxy.Routing.Rules;

/// <summary>
/// Finds a user's store by four rules, in this order: pin, directory, domain, slot. The first rule that names a store decides, even if that store is offline.
/// Falling back to a later rule could send the user to another store, where the user's mailbox is empty.
/// </summary>
internal static class RouteRules
{
    /// <param name="prefix">The first part of all Consul keys, e.g. <c>mailproxy</c>.</param>
    /// <param name="user">The user's canonical name.</param>
    /// <param name="directoryHome">The store that the directory names for the user. Null or empty if the directory names no store.</param>
    public static RouteDecision Decide(RoutingView view, string prefix, string user, string? directoryHome, bool ignoresPin = false)
    {
        if (view.Loaded != ViewParts.All)
        {
            return new RouteDecision(RouteOutcome.NotLoaded, null, null, RouteReason.None, "nothing was loaded from Consul yet");
        }

        return (ignoresPin ? null : ByPin(view, prefix, user)) ?? ByHome(view, user, directoryHome) ?? ByDomain(view, prefix, user) ?? BySlot(view, user)
            ?? new RouteDecision(RouteOutcome.NoRoute, null, null, RouteReason.None, "no pin, no home in the directory, no store of the domain, no slot table");
    }

    /// <summary>Returns what each rule says about a user.</summary>
    public static IReadOnlyList<RuleLook> Explain(RoutingView view, string prefix, string user, string? directoryHome)
    {
        var decides = view.Loaded == ViewParts.All;
        return
        [
            Look(RouteReason.Pin, $"{prefix}/users/{user}", ByPin(view, prefix, user)),
            Look(RouteReason.DirectoryHome, "home in the directory", ByHome(view, user, directoryHome)),
            Look(RouteReason.Domain, $"{prefix}/domains/{DomainOf(user)}", ByDomain(view, prefix, user)),
            Look(RouteReason.Slot, view.Slots is { } slots ? $"slot {SlotHash.SlotOf(user, slots.Count)} of {slots.Count}" : $"{prefix}/slots",
                BySlot(view, user)),
        ];

        RuleLook Look(RouteReason rule, string key, RouteDecision? decision)
        {
            var isFirst = decides && decision is not null;
            decides &= decision is null;
            return new RuleLook(rule, key, SaysOf(decision), isFirst) { Store = decision?.StoreId };
        }
    }

    private static string SaysOf(RouteDecision? decision) => decision switch
    {
        null => "nothing",
        { Problem: { } problem } => $"cannot be used: {problem}",
        { StoreId: null } => "no store",
        { Outcome: RouteOutcome.Held } => $"{decision.StoreId}, held",
        { Store: null } => $"{decision.StoreId}, which is not listed",
        { Store: { } store } => $"{store.Id}, {store.State.ToString().ToLowerInvariant()}{(store.StateDetail.Length > 0 ? $" ({store.StateDetail})" : "")}",
    };

    private static string DomainOf(string user) => user[(user.LastIndexOf('@') + 1)..];

    private static RouteDecision? ByPin(RoutingView view, string prefix, string user) =>
        view.Pins.TryGetValue(user, out var pin) ? FromPin(view, user, $"pin {prefix}/users/{user}", pin)
        : view.UnreadablePins.TryGetValue(user, out var problem) ? Unusable(RouteReason.Pin, $"pin {prefix}/users/{user}", problem)
        : null;

    private static RouteDecision? ByHome(RoutingView view, string user, string? directoryHome) =>
        string.IsNullOrEmpty(directoryHome) ? null : ToStore(view, user, directoryHome, RouteReason.DirectoryHome, "home in the directory");

    private static RouteDecision? ByDomain(RoutingView view, string prefix, string user) =>
        DomainOf(user) is not { } domain || domain.Length == user.Length ? null
            : OfDomain(view, prefix, user, domain) ?? (DomainForm.Other(domain) is { } other ? OfDomain(view, prefix, user, other) : null);

    private static RouteDecision? OfDomain(RoutingView view, string prefix, string user, string domain) =>
        view.Domains.TryGetValue(domain, out var store) ? ToStore(view, user, store, RouteReason.Domain, $"domain {prefix}/domains/{domain}")
        : view.UnreadableDomains.TryGetValue(domain, out var problem) ? Unusable(RouteReason.Domain, $"domain {prefix}/domains/{domain}", problem)
        : null;

    private static RouteDecision? BySlot(RoutingView view, string user) =>
        view.Slots is { } slots ? FromSlot(view, slots, user)
        : view.UnusableSlots is { } problem ? Unusable(RouteReason.Slot, "slot table", problem)
        : null;

    // If a rule's Consul key exists but cannot be read, the user gets no route. Falling back to the next rule could send the user to another store, where the
    // user's mailbox is empty.
    private static RouteDecision Unusable(RouteReason reason, string key, string problem) =>
        new(RouteOutcome.NoRoute, null, null, reason, $"{key} cannot be used: {problem}") { Problem = problem };

    private static RouteDecision FromPin(RoutingView view, string user, string detail, Pin pin)
    {
        if (pin.State == PinState.Active)
        {
            return ToStore(view, user, pin.Store, RouteReason.Pin, detail, pin.Server);
        }

        var moving = pin.Moving is null ? "" : $", moving to {pin.Moving}";
        return new RouteDecision(RouteOutcome.Held, pin.Store, view.Stores.GetValueOrDefault(pin.Store), RouteReason.Pin, $"{detail}: held{moving}")
        {
            Move = pin.Move,
        };
    }

    private static RouteDecision FromSlot(RoutingView view, SlotTable slots, string user)
    {
        var slot = SlotHash.SlotOf(user, slots.Count);
        var detail = $"slot {slot} of {slots.Count}";
        return slots.StoreOf(slot) is { } store
            ? ToStore(view, user, store, RouteReason.Slot, detail)
            : new RouteDecision(RouteOutcome.NoRoute, null, null, RouteReason.Slot, $"{detail} belongs to no store");
    }

    private static RouteDecision ToStore(RoutingView view, string user, string id, RouteReason reason, string detail, string? server = null)
    {
        if (!view.Stores.TryGetValue(id, out var store))
        {
            return new RouteDecision(RouteOutcome.NoRoute, id, null, reason, $"{detail} names {id}, but no such store is listed");
        }

        var outcome = store.State == StoreState.Offline ? RouteOutcome.StoreOffline : RouteOutcome.Routed;
        return outcome == RouteOutcome.Routed && store.Placement is { } placement
            ? placement.Decide(user, server, reason, detail) : new RouteDecision(outcome, id, store, reason, detail);
    }
}

/// <summary>Says whether a user can be served.</summary>
public enum RouteOutcome
{
    /// <summary>The user can be served at <see cref="RouteDecision.Store"/>.</summary>
    Routed,

    /// <summary>The user is on hold, for example during a move. The login has to wait until the routes change, and must then ask for the route again.</summary>
    Held,

    /// <summary>No rule names a store, or the named store is not listed.</summary>
    NoRoute,

    StoreOffline,

    NotLoaded,
}

/// <summary>A line in the output of <c>mailproxy route</c>: what one routing rule says about a user.</summary>
/// <param name="Key">The Consul key or slot that the rule uses for this user, e.g. <c>mailproxy/users/bob@example.org</c> or <c>slot 1017 of 4096</c>.</param>
/// <param name="Says">The store id with its state, or the word <c>nothing</c>.</param>
/// <param name="Decides">True if this is the first rule that names a store.</param>
public sealed record RuleLook(RouteReason Rule, string Key, string Says, bool Decides)
{
    /// <summary>The id of the store that the rule names, or null if it names none.</summary>
    public string? Store { get; init; }
}
