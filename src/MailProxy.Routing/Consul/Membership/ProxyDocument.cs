namespace MailProxy.Routing.Consul.Membership;

/// <summary>The report of a running proxy in the Consul key <c>mailproxy/proxies/NODE</c>.</summary>
internal sealed record ProxyDocument
{
    public string? Version { get; init; }

    public DateTimeOffset Started { get; init; }

    /// <summary>The version of the pins that the proxy uses, as a Consul index. A pin is a key that assigns one user to a store.</summary>
    public ulong Applied { get; init; }

    /// <summary>The URL of the proxy's admin API, or null if the proxy has no admin API.</summary>
    public string? Admin { get; init; }

    /// <summary>
    /// The ModifyIndex of the slot table that the proxy uses. 0 if the proxy uses no slot table, or if it runs a release of MailProxy that does not report the
    /// index.
    /// </summary>
    public ulong Slots { get; init; }

    /// <summary>
    /// The number of slots in the proxy's slot table. Null if the proxy uses no slot table, or if it runs a release of MailProxy that does not report the
    /// number.
    /// </summary>
    public int? SlotCount { get; init; }

    /// <summary>True for a node without listeners for users, such as an operations node. Otherwise null.</summary>
    public bool? ServesNobody { get; init; }

    /// <summary>
    /// Null unless the proxy watches the pins in parts. Then it is the index of the newest change that it has, while it may still lack an older one.
    /// <see cref="Applied"/> then advances only when a command asks by <see cref="ConsulKeys.AllPinsBell"/>.
    /// </summary>
    public ulong? Heard { get; init; }

    /// <summary>The setting <c>Node:Group</c>, or null.</summary>
    public string? Group { get; init; }

    /// <summary>In <c>.known/NODE</c>: true if nothing waits for the proxy. Otherwise null.</summary>
    public bool? IsForgotten { get; init; }

    /// <summary>
    /// In <c>.known/NODE</c>: when the proxy has stopped in order, or null. It comes with <see cref="IsForgotten"/>.
    /// </summary>
    public DateTimeOffset? Stopped { get; init; }

    /// <summary>With <see cref="Stopped"/>: true if the proxy has not got as far as listening. Otherwise null.</summary>
    public bool? HasFailedToStart { get; init; }

    /// <summary>Null unless some proxy reaches no store (<see cref="StoreReach"/>).</summary>
    public ReachReport? Reach { get; init; }
}
