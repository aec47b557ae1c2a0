namespace MailProxy.Store.Pairs;

/// <param name="Term">A counter that increases each time a node begins to serve.</param>
/// <param name="Serving">The name of the node that serves.</param>
/// <param name="Host">The host to which the standby connects.</param>
/// <param name="Standby">The name of the standby that has every acknowledged change, or null if there is no such standby.</param>
public sealed record PairRecord(ulong Term, string Serving, string Host, int Port, string? Standby)
{
    /// <summary>A counter of writes. A node that has seen a higher value knows that Consul has gone back in time.</summary>
    public ulong Change { get; init; }

    /// <summary>With <see cref="Position"/>: how far the serving node's history had got. Null in a record of an older version.</summary>
    public string? TermId { get; init; }

    public ulong Position { get; init; }

    /// <summary>The node that was away at a promotion, and has not joined since. Operators' commands read this.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public UnmergedNode? Unmerged { get; init; }

    [JsonIgnore]
    public ulong Version { get; init; }

    /// <summary>A node that has joined has set aside what only it had. Its name may have another address by then.</summary>
    internal PairRecord WithStandby(string? standby)
    {
        var hasJoined = standby is not null && standby.Split('/')[^1] == Unmerged?.Name.Split('/')[^1];
        return this with { Standby = standby, Unmerged = hasJoined ? null : Unmerged };
    }
}

/// <summary>A node that may have the only copy of acknowledged mail.</summary>
/// <param name="Term">The term of the promotion.</param>
public sealed record UnmergedNode(string Name, ulong Term);
