namespace MailProxy.Moves;

/// <summary>A line in the JSON of a command that moves users.</summary>
public abstract record MoveLine;

/// <summary>The command has failed. <paramref name="Done"/> is always false.</summary>
public sealed record MoveProblem(bool Done, string Error) : MoveLine;

/// <summary>The move of one user has reached a step, or has copied more mail.</summary>
public sealed record MoveStepLine(string Step, double Seconds, string? Text, long? Messages, long? Octets) : MoveLine;

/// <param name="Done">True if the user was moved.</param>
/// <param name="Store">Where the user lives now.</param>
/// <param name="Messages">The number that the largest pass has copied.</param>
public sealed record MoveEnd(bool Done, string User, string Store, string? Reason, double HeldSeconds, long Messages, long Octets) : MoveLine
{
    /// <summary>The files in which mail was set aside, or null if there are none.</summary>
    public IReadOnlyList<SetAsideFile>? SetAsideFiles { get; init; }
}

/// <summary>The record of a move was discarded, and the user is pinned to <paramref name="Store"/>.</summary>
/// <param name="Found">What each store has of the user.</param>
public sealed record MoveDiscarded(bool Done, string User, string Store, IReadOnlyList<string> Found) : MoveLine;

/// <summary>What the move of one user is going to do. The sizes are null if the old store does not tell them.</summary>
/// <param name="Notes">What will not be kept, and what the user will notice.</param>
public sealed record MovePreview(string User, string From, string To, long? Messages, long? Octets, IReadOnlyList<string> Notes) : MoveLine
{
    /// <summary>The notes with their causes.</summary>
    internal IReadOnlyList<MoveNote> Findings { get; init; } = [];

    internal MovePreview With(MoveNote note) => this with { Notes = [.. Notes, note.Text], Findings = [.. Findings, note] };
}

/// <summary>How far the move of a user is. The other fields are null unless <paramref name="Moving"/> is true.</summary>
public sealed record MoveStatus(
    string User, bool Moving, string? Id = null, string? From = null, string? To = null, string? Step = null, bool? Undo = null, DateTimeOffset? Started = null,
    string? Operator = null, bool? Running = null) : MoveLine;

/// <summary>What a command that moves many users is going to do.</summary>
public sealed record BulkMovePlan(
    string Plan, int Users, long Messages, long Octets, int Slots, double? SecondsAtLeast, IReadOnlyList<BulkMoveTarget> Targets,
    IReadOnlyList<UnmovedUser> Refused) : MoveLine
{
    /// <summary>In a dry run: what will not be kept, and what users will notice. Null if there is nothing to say.</summary>
    public IReadOnlyList<string>? Notes { get; init; }

    /// <summary>In a dry run that has looked at each user: what it has found, by cause. Otherwise null.</summary>
    public IReadOnlyList<BulkMoveCause>? Causes { get; init; }
}

/// <param name="Blocks">True if these users cannot be moved.</param>
/// <param name="Example">What the dry run says of the first of them.</param>
public sealed record BulkMoveCause(string Cause, bool Blocks, IReadOnlyList<string> Users, string Example);

public sealed record BulkMoveTarget(string Store, int Users, long Octets, int Slots, string Ranges);

public sealed record UnmovedUser(string User, string? Reason);

public sealed record BulkMoveProgress(
    int Moved, int Left, int Failed, long Octets, long OctetsInAll, double UsersPerMinute, double Seconds, double? SecondsLeft)
    : MoveLine;

/// <param name="Failed">The user whose move has failed.</param>
public sealed record BulkMoveFailure(string Failed, string From, string To, string Reason) : MoveLine;

public sealed record BulkMoveEnd(
    bool Done, int Moved, long Octets, double Seconds, double LongestHoldSeconds, IReadOnlyList<UnmovedUser> Failed, IReadOnlyCollection<string> Remarks)
    : MoveLine
{
    /// <summary>The files in which mail was set aside, or null if there are none.</summary>
    public IReadOnlyList<SetAsideFile>? SetAsideFiles { get; init; }
}

/// <param name="Halfway">The users whose moves are under way or interrupted.</param>
public sealed record DrainStatus(
    string Store, string? State, bool Draining, bool? Running, string? Operator, DateTimeOffset? Started, int? Users, IReadOnlyList<string> Halfway) : MoveLine;

public sealed record RebalanceStatus(bool Rebalancing, bool? Running, string? Operator, DateTimeOffset? Started, int Waiting) : MoveLine;
