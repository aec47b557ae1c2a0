namespace MailProxy.Moves.Bulk;

/// <summary>The options that three commands have in common: <c>stores drain</c>, <c>slots rebalance</c> and <c>slots assign</c>.</summary>
internal sealed record BulkMoveRequest
{
    public BulkMoveRequestKind Kind { get; init; }

    /// <summary>The stores to which the users are moved. An empty list means every store that is online.</summary>
    public IReadOnlyList<string> To { get; init; } = [];

    /// <summary>
    /// The weight of each store. A store that is not listed here keeps its weight from the slot table. If the table has no weight for the store either, the
    /// weight is 1.
    /// </summary>
    public IReadOnlyDictionary<string, int> Weights { get; init; } = new Dictionary<string, int>();

    /// <summary>The number of users to move at the same time.</summary>
    public int Parallel { get; init; } = 8;

    /// <summary>The maximum number of moves started per minute, or 0 for no limit.</summary>
    public int Rate { get; init; }

    /// <summary>A file with one user on each line, for a store that cannot list its users itself. Null if the store lists its users.</summary>
    public string? Users { get; init; }

    /// <summary>True to go on although a list of users may lack some.</summary>
    public bool AcceptsIncompleteList { get; init; }

    /// <summary>True to take the weights from the stores' room.</summary>
    public bool ByFree { get; init; }

    /// <summary>True to choose slots by the size of their mail.</summary>
    public bool BySize { get; init; }

    /// <summary>With <see cref="BySize"/>: the most octets to move.</summary>
    public long Budget { get; init; } = long.MaxValue;

    public TimeWindow? Window { get; init; }

    public required MoveSettings Settings { get; init; }

    /// <summary>What the command's last lines must say about options that did nothing.</summary>
    public IReadOnlyList<string> Remarks =>
        Settings is { Purge: true, Via: not null } ? ["The old copies of the mail stay: with --via, --purge deletes nothing."] : [];
}

internal enum BulkMoveRequestKind
{
    Run, // Begin a bulk move, or continue one that was interrupted.
    Resume, // Continue an interrupted bulk move, or fail if there is no such move.
    DryRun, // Show what would be moved, and change nothing.
    Status, // Show how far the bulk move is.
}
