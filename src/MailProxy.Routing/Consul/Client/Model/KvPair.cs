namespace MailProxy.Routing.Consul.Client.Model;

/// <summary>A key with its value, as <c>GET /v1/kv/KEY</c> returns it.</summary>
public sealed record KvPair
{
    /// <summary>The whole key, without percent-encoding and without a leading slash.</summary>
    public required string Key { get; init; }

    /// <summary>The value. In JSON it is encoded as base64. For an empty value Consul sends <c>null</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public byte[]? Value { get; init; }

    public ulong Flags { get; init; }

    public ulong CreateIndex { get; init; }

    /// <summary>The Raft index of the last write that changed the key. Conditional writes (<c>cas</c>) compare this index.</summary>
    public ulong ModifyIndex { get; init; }

    /// <summary>The number of times that a session has locked the key.</summary>
    public ulong LockIndex { get; init; }

    /// <summary>The Consul session that holds the lock on this key, or null if nobody holds it.</summary>
    public string? Session { get; init; }
}
