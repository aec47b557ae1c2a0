namespace MailProxy.Moves.OldCopies;

/// <param name="Store">The store at which the saved mail was deleted.</param>
/// <param name="Live">The store that serves the user, at the user's server.</param>
internal sealed record ReleaseOrder(string User, string Store, StoreNode Live, TextWriter Notes)
{
    /// <summary>The move that this command has locked, or null.</summary>
    public MoveRecord? Move { get; init; }

    /// <summary>True if whole folders were saved and deleted, so that a live folder may have emptied with them.</summary>
    public bool IsPurge { get; init; }

    /// <summary>True if the INBOXes are known to be two, as by a probe. A user of POP3 may empty the live one at any time.</summary>
    public bool IsInboxSeparate { get; init; }
}
