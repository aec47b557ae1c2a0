namespace MailProxy.Routing.Consul.Client.Model;

/// <summary>An instance of a service, as <c>/v1/agent/service/ID</c> and <c>/v1/health/service/NAME</c> return it.</summary>
public sealed record AgentService
{
    /// <summary>The id of the instance, which is unique on its agent.</summary>
    [JsonPropertyName("ID")]
    public string Id { get; init => field = value ?? ""; } = "";

    public string Service { get; init => field = value ?? ""; } = "";

    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public IReadOnlyList<string>? Tags { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public IReadOnlyDictionary<string, string>? Meta { get; init; }

    /// <summary>The port of the service, or 0 if it has none.</summary>
    public int Port { get; init; }

    /// <summary>The address of the service, or empty if it is the node's address.</summary>
    public string Address { get; init => field = value ?? ""; } = "";

    public ServiceWeights Weights { get; init => field = value ?? new(); } = new();

    /// <summary>The Raft index at which the service was created. Always 0 in answers from <c>/v1/agent</c>.</summary>
    public ulong CreateIndex { get; init; }

    /// <summary>The Raft index of the last change. Always 0 in answers from <c>/v1/agent</c>.</summary>
    public ulong ModifyIndex { get; init; }
}

/// <summary>
/// The weights that decide an instance's share of the service's connections. The state of the instance's checks decides which weight applies.
/// </summary>
public sealed record ServiceWeights
{
    /// <summary>The share while all checks pass. Consul accepts no share below 1.</summary>
    public int Passing { get; init; } = 1;

    /// <summary>The share while a check has the state <c>warning</c>. An instance with share 0 gets no connections.</summary>
    public int Warning { get; init; } = 1;
}
