namespace MailProxy.Moves.Ledger;

/// <summary>
/// The plan of a bulk move, stored in the Consul key <c>mailproxy/plans/ID</c>. The plan needs no list of users: whoever is still at the old store has yet to
/// be moved. The plan is carried out by the command that holds the lock on this key.
/// </summary>
/// <param name="Id">The last part of the plan's key: <c>drain-STORE</c>, <c>rebalance</c>, <c>domain</c> or <c>prune</c>.</param>
/// <param name="Operator">The person who ran the latest command for this plan, as <c>name@machine</c>.</param>
internal sealed record PlanRecord(string Id, DateTimeOffset Started, string Operator)
{
    /// <summary>The plan id for the commands <c>slots rebalance</c> and <c>slots assign</c>.</summary>
    public const string Rebalance = "rebalance";

    /// <summary>The plan id for the command <c>domain move</c>.</summary>
    public const string Domain = "domain";

    /// <summary>The plan id for the command <c>pins prune</c>, which moves nobody, but must not run beside a plan.</summary>
    public const string Prune = "prune";

    /// <summary>The store that is being drained, or null if the plan moves slots.</summary>
    public string? From { get; init; }

    /// <summary>The stores to which the users are moved, as the operator named them. An empty list means every store that is online.</summary>
    public IReadOnlyList<string> To { get; init; } = [];

    /// <summary>The weights of the stores. The command <c>slots assign</c> leaves this empty, because it moves slots to only one store.</summary>
    public IReadOnlyDictionary<string, int> Weights { get; init; } = new Dictionary<string, int>();

    /// <summary>The number of users who were still to be moved when the latest command for this plan began.</summary>
    public int Users { get; init; }

    /// <summary>The plan id for the command <c>stores drain STORE</c>.</summary>
    public static string Drain(string store) => $"drain-{store}";

    /// <summary>True if both plans drain a store, and neither takes users to the other's store.</summary>
    public bool FitsBeside(PlanRecord other) => Spares(other.From) && other.Spares(From);

    private bool Spares(string? store) => store is not null && Weights.Count > 0 && Weights.GetValueOrDefault(store) == 0;
}
