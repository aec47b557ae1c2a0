namespace MailProxy.WebConsole.Api;

/// <summary>The answer of <c>GET /stores</c>.</summary>
public sealed record StoresAnswer(IReadOnlyList<StoreAnswer> Stores, IReadOnlyList<UnansweredProxy> Unanswered);

/// <param name="Health">What Consul's checks say: <c>online</c>, <c>draining</c> or <c>offline</c>.</param>
/// <param name="Operator">The state that an operator has set, such as <c>offline</c> or <c>drain</c>; null if none is set.</param>
/// <param name="Unreachable">Which proxies cannot connect to which address of the store, and why.</param>
public sealed record StoreAnswer(
    string Id, string Address, IReadOnlyDictionary<string, int> Ports, string Health, string? Operator, string Detail, int Sessions,
    IReadOnlyList<JsonElement> Unreachable)
{
    /// <summary>The store's effective state, which combines <see cref="Unreachable"/>, <see cref="Operator"/> and <see cref="Health"/>.</summary>
    public string State => Unreachable.Count > 0 ? "unreachable" : Operator == "offline" ? "offline"
        : Operator == "drain" && Health == "online" ? "draining" : Health;

    public bool IsBad => State is "offline" or "unreachable";
}

public sealed record UnansweredProxy(string Node, string Problem);
