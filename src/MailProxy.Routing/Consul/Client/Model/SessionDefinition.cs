namespace MailProxy.Routing.Consul.Client.Model;

/// <summary>The body of <c>PUT /v1/session/create</c>. Durations are written as in Go, e.g. <c>15s</c>.</summary>
public sealed record SessionDefinition
{
    public string Name { get; init => field = value ?? ""; } = "";

    /// <summary>The time after which the session ends if it is not renewed: 10 s to 24 h, or empty for no limit.</summary>
    [JsonPropertyName("TTL")]
    public string Ttl { get; init => field = value ?? ""; } = "";

    /// <summary>The node whose failure ends the session, or null for the agent's own node.</summary>
    public string? Node { get; init; }

    /// <summary>The checks whose failure ends the session. Null means <c>serfHealth</c>, which gossip sets.</summary>
    public IReadOnlyList<string>? Checks { get; init; }

    /// <summary>What happens to the session's keys when the session ends: <c>release</c> (the default) unlocks them, and <c>delete</c> deletes them.</summary>
    public string Behavior { get; init => field = value ?? ""; } = "";

    /// <summary>After the session is lost, nobody can lock its keys for this long. Null means 15 s.</summary>
    public string? LockDelay { get; init; }
}

/// <summary>The answer to <c>PUT /v1/session/create</c>.</summary>
public sealed record SessionCreated([property: JsonPropertyName("ID")] string Id);
