namespace MailProxy.Operations.Stores;

public sealed record StoresRequest : Request<StoresAnswer>;

/// <param name="Health">What Consul's checks say.</param>
/// <param name="Operator">The state that an operator has set; null if none is set.</param>
/// <param name="Unreachable">Which proxies cannot connect to which address of the store, and why.</param>
public sealed record StoreAnswer(
    string Id, string? Address, IReadOnlyDictionary<string, int> Ports, StoreState Health, StoreState? Operator, string Detail, int Sessions,
    IReadOnlyList<string> Unreachable)
{
    /// <summary>Null if the store has not told or was never measured.</summary>
    public Moves.Room.StoreRoom? Room { get; init; }
}

public abstract record StoreStateRequest : Request<StoreStateAnswer>
{
    [Argument("ID", "The store's id.")]
    public required string Store { get; init; }
}

public sealed record StoreOnlineRequest : StoreStateRequest;

public sealed record StoreOfflineRequest : StoreStateRequest;

public sealed record StoreStateAnswer(string Id, string State) : Answer
{
    internal override string ToText() => $"{Id} is now set {State}.";
}
