namespace MailProxy.Routing.Consul.Client.Model;

public sealed record TxnKvOperation
{
    /// <summary>
    /// The kind of operation: <c>set</c>, <c>cas</c>, <c>lock</c>, <c>unlock</c>, <c>get</c>, <c>get-tree</c>, <c>check-index</c>, <c>check-session</c>,
    /// <c>check-not-exists</c>, <c>delete</c>, <c>delete-tree</c> or <c>delete-cas</c>.
    /// </summary>
    public string Verb { get; init => field = value ?? ""; } = "";

    /// <summary>The key, or a prefix of keys if the operation's name ends with <c>-tree</c>.</summary>
    public string Key { get; init => field = value ?? ""; } = "";

    public byte[]? Value { get; init; }

    public ulong Flags { get; init; }

    /// <summary>The ModifyIndex that the key must have. The operations <c>cas</c>, <c>check-index</c> and <c>delete-cas</c> use this value.</summary>
    public ulong Index { get; init; }

    /// <summary>The session, for the operations <c>lock</c>, <c>unlock</c> and <c>check-session</c>.</summary>
    public string Session { get; init => field = value ?? ""; } = "";

    /// <summary>Consul Enterprise only. Null for the token's namespace.</summary>
    public string? Namespace { get; init; }

    /// <summary>Consul Enterprise only. Null for the default partition.</summary>
    public string? Partition { get; init; }
}

/// <param name="Kv">The operation on a key. MailProxy uses no other kind of operation.</param>
public sealed record TxnOperation([property: JsonPropertyName("KV")] TxnKvOperation? Kv);
