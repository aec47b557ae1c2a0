namespace MailProxy.Store.Pairs;

/// <summary>
/// Stores the pair's record, which says which node serves and which node is its standby. The serving node acknowledges a change only after that standby has it
/// too. Only that standby may take over. Writes are compare-and-swap, so if both nodes try to continue alone, only one succeeds.
/// </summary>
public interface IPairBook
{
    /// <summary>Reads the current record, never a stale one. Returns null if there is no record.</summary>
    /// <exception cref="IOException">The service that stores the record did not answer.</exception>
    Task<PairRecord?> ReadAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Replaces the stored record, but only if its <see cref="PairRecord.Version"/> equals the version in <paramref name="record"/>. With version 0, the write
    /// succeeds only if there is no record yet.
    /// </summary>
    /// <exception cref="IOException">The service that stores the record did not answer. The write may have succeeded, or may still succeed later.</exception>
    Task<bool> TryWriteAsync(PairRecord record, CancellationToken cancellationToken);
}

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
