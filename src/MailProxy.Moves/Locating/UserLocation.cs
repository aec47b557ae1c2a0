namespace MailProxy.Moves.Locating;

/// <summary>Where the routes lead a user, and where the user's mail is.</summary>
/// <param name="Route">The store that the routes name, or null.</param>
/// <param name="Stores">The routed store, and each other one that has something of the user or did not answer.</param>
/// <param name="Sentence">The reason for the verdict.</param>
public sealed record UserLocation(string User, LocateVerdict Verdict, string? Route, IReadOnlyList<StoreMail> Stores, string Sentence) : MoveLine
{
    /// <summary>The commands that mend it, in their order.</summary>
    public IReadOnlyList<string> Commands { get; init; } = [];

    /// <summary>A text for each store that was left out, or has a server that is not merged. Null if there is none.</summary>
    public IReadOnlyList<string>? Notes { get; init; }

    /// <summary>The store to which this command has pinned the user, or null.</summary>
    public string? Pinned { get; init; }

    /// <summary>The store to which a pin would be right, or null.</summary>
    internal string? PinTo { get; init; }

    /// <summary>False for the verdict Unknown if the stores that have answered show nothing wrong.</summary>
    internal bool HasFault { get; init; }
}

public enum LocateVerdict
{
    Right,
    Hidden, // The user does not see the mail, because the route leads elsewhere.
    Split, // A part of the mail is at another store.
    Refused, // No store serves the user.
    Moving,
    Unknown, // A store did not answer.
}
