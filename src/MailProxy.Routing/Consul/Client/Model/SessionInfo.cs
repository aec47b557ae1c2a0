namespace MailProxy.Routing.Consul.Client.Model;

/// <summary>A session in the answers of <c>/v1/session/info</c>, <c>/v1/session/list</c> and <c>/v1/session/renew</c>.</summary>
public sealed record SessionInfo
{
    [JsonPropertyName("ID")]
    public string Id { get; init => field = value ?? ""; } = "";

    public string Name { get; init => field = value ?? ""; } = "";

    /// <summary>The name of the node whose failure ends the session.</summary>
    public string Node { get; init => field = value ?? ""; } = "";

    /// <summary>The lock delay in nanoseconds. Only answers use a number; requests use a text like <c>15s</c>.</summary>
    public long LockDelay { get; init; }

    /// <summary>What happens to the session's keys when the session ends: <c>release</c> or <c>delete</c>.</summary>
    public string Behavior { get; init => field = value ?? ""; } = "";

    /// <summary>The session's TTL, as the creator of the session wrote it. Empty if the session has no TTL.</summary>
    [JsonPropertyName("TTL")]
    public string Ttl { get; init => field = value ?? ""; } = "";

    public ulong CreateIndex { get; init; }

    public ulong ModifyIndex { get; init; }
}
