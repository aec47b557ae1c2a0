namespace MailProxy.Routing.Consul.Client.Model;

/// <summary>Consul's answer to a transaction: either results or errors.</summary>
public sealed record TxnAnswer
{
    /// <summary>The keys that the operations read or wrote. Null if the transaction was rolled back.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public IReadOnlyList<TxnResult>? Results { get; init; }

    /// <summary>The reasons why the transaction was rolled back, or null if the transaction was applied.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public IReadOnlyList<TxnError>? Errors { get; init; }
}

/// <summary>A key that an operation of a transaction read or wrote. After a write, the value is left out.</summary>
public sealed record TxnResult([property: JsonPropertyName("KV")] KvPair Kv);

/// <param name="OpIndex">The index of the operation, from 0.</param>
public sealed record TxnError(int OpIndex, string What);
