namespace MailProxy.Moves;

/// <summary>The move of one user, stored in the Consul key <c>mailproxy/moves/ID</c>. The command that has locked this key carries out the move.</summary>
/// <param name="Id">A UUID without dashes.</param>
/// <param name="User">The user's canonical name.</param>
/// <param name="Operator">The person who ran the latest command for this move, as <c>name@machine</c>.</param>
internal sealed record MoveRecord(string Id, string User, string From, string To, MoveStep Step, DateTimeOffset Started, string Operator)
{
    /// <summary>True if the move is being undone, so that the user stays at the old store.</summary>
    public bool Undo { get; init; }

    /// <summary>The number of commands that have worked on this move.</summary>
    public int Epoch { get; init; } = 1;

    /// <summary>
    /// The operator's command that copies the mail (<c>--via</c>), or null if the stores copy the mail. The command is recorded only as information for people.
    /// MailProxy never runs a command that it finds in a record.
    /// </summary>
    public string? Via { get; init; }

    /// <summary>The kind that the old store had when the move began. It is not recorded for a move with a copy command, or within one store.</summary>
    public StoreKind FromKind { get; init; }

    public StoreKind ToKind { get; init; }

    public bool IsForeign => FromKind != StoreKind.Reference || ToKind != StoreKind.Reference;

    /// <summary>True if the old store can refuse the user for good.</summary>
    public bool HasFence => Via is null && FromKind == StoreKind.Reference;

    /// <summary>
    /// True if the user had a pin (per-user route) before the move. If there was no pin, undoing the move deletes the pin that the move wrote.
    /// </summary>
    public bool Pinned { get; init; }

    /// <summary>
    /// True if the user already had a pin (per-user route) from a bulk move when this move began. Undoing this move restores that pin, so that the bulk move
    /// can try again.
    /// </summary>
    public bool Planned { get; init; }

    /// <summary>True if the old store deletes its copy of the mail at the end of the move.</summary>
    public bool Purge { get; init; }

    /// <summary>The user's new server, if the user moves between two servers of one store. Null if the user moves to another store.</summary>
    public string? Server { get; init; }

    /// <summary>The server that the user's pin (per-user route) named before the move, or null if the pin named no server.</summary>
    public string? FromServer { get; init; }
}

/// <summary>A move, and whether a command is working on it.</summary>
/// <param name="IsDriven">True if a command is working on the move. After a command has crashed, this stays true for up to 30 s.</param>
internal sealed record MoveListing(MoveRecord Move, bool IsDriven);
