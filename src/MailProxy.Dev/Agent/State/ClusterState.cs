namespace MailProxy.Dev.Agent.State;

/// <summary>The whole state of the embedded agent. The state is immutable, so a change that fails half-way has no effect.</summary>
internal sealed record ClusterState
{
    /// <summary>The maximum number of services, and also the maximum number of sessions. A development cluster has about a dozen of each.</summary>
    public const int MaxRegistrations = 1_000;

    /// <summary>Consul's index: a counter that rises with each change.</summary>
    public ulong Index { get; init; } = 1;

    public KvTable Kv { get; init; } = KvTable.Empty;

    public ImmutableDictionary<string, SessionRecord> Sessions { get; init; } = ImmutableDictionary.Create<string, SessionRecord>(StringComparer.Ordinal);

    /// <summary>
    /// The time at which each key's lock delay ends. As in Consul, a lock delay begins when the session that locked the key ends. During the delay, nobody can
    /// lock the key.
    /// </summary>
    public ImmutableDictionary<string, DateTimeOffset> LockDelays { get; init; } = ImmutableDictionary.Create<string, DateTimeOffset>(StringComparer.Ordinal);

    public ServiceTable Catalog { get; init; } = ServiceTable.Empty;

    /// <summary>The keys, services and sessions that the current change affects. Empty between changes.</summary>
    public ImmutableList<Topic> Touched { get; init; } = [];

    /// <summary>
    /// The index of the last change to a key, a service or a check. The agent's file must be up to date with this index. Sessions are not saved.
    /// </summary>
    public ulong LastSaved => Math.Max(Kv.LastIndex, Catalog.LastIndex);

    /// <summary>The index of the change that is being made.</summary>
    public ulong NextIndex => Index + 1;

    public ClusterState Touch(Topic topic) => this with { Touched = Touched.Add(topic) };
}
