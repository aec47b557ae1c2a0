namespace MailProxy.Moves.Bulk;

/// <summary>The move of one user in a bulk move.</summary>
/// <param name="User">The user's canonical name.</param>
internal sealed record Relocation(string User, string From, string To)
{
    /// <summary>The number of the user's messages, or 0 if the store did not report it.</summary>
    public long Messages { get; init; }

    /// <summary>The size of the user's mail, or 0 if the store did not report it.</summary>
    public long Octets { get; init; }

    /// <summary>
    /// True if the user's slot (group of users) is assigned to the new store. The user's pin (per-user route) can then be deleted after the move.
    /// </summary>
    public bool IsBySlot { get; init; }

    /// <summary>True if the key of the user's domain will name the new store, so that a user without a home needs none.</summary>
    public bool IsByDomain { get; init; }

    /// <summary>True if the directory names a store for this user. After the move, the user's pin (per-user route) overrides the directory.</summary>
    public bool HasHome { get; init; }

    /// <summary>The id of the user's interrupted move, or null if no move of the user was interrupted.</summary>
    public string? UnfinishedMove { get; init; }
}
