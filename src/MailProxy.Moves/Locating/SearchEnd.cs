namespace MailProxy.Moves.Locating;

/// <summary>The result of a search for everybody's mail. The verdicts are those after the pins.</summary>
/// <param name="Done">True if all is right, nobody may be missing, and no store has lost most of its mail.</param>
/// <param name="Wrong">The users who are hidden, split or refused, and the unknown ones who look so.</param>
/// <param name="FirstWrong">The names of up to five of those.</param>
/// <param name="Gaps">A sentence for each store that did not answer, or whose users may be missing.</param>
public sealed record SearchEnd(
    bool Done, DateTimeOffset Ended, double Seconds, long Users, long Wrong, long Pinned, IReadOnlyList<string> FirstWrong, IReadOnlyList<string> Gaps)
    : MoveLine
{
    public long Right { get; init; }

    public long Hidden { get; init; }

    public long Split { get; init; }

    public long Refused { get; init; }

    public long Moving { get; init; }

    public long Unknown { get; init; }

    /// <summary>A sentence for each store that was left out, because it has no mailboxes to ask. Null if there is none.</summary>
    public IReadOnlyList<string>? Notes { get; init; }

    /// <summary>The mail of each store's users, by the store's id. Null in the results of version 1.1.0 and before.</summary>
    public IReadOnlyDictionary<string, Room.MailCount>? Mail { get; init; }

    /// <summary>True if a store that can be asked did not answer.</summary>
    internal bool HasSilentStore { get; init; }

    /// <summary>The <see cref="Locating.Rewind.Index"/> at the start, or 0.</summary>
    internal ulong Rewind { get; init; }
}

public sealed record SearchProgress(long Users, long Wrong, long Pinned, double Seconds) : MoveLine;
