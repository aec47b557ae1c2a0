namespace MailProxy.Operations.Users;

public abstract record LockRequest : Request<LockAnswer>
{
    [Argument("USER", "The name as for a login.")]
    public required string User { get; init; }

    internal override string? Problem() => User?.Trim() is { Length: > 0 and <= 320 } name && !name.Any(char.IsControl) ? null : "USER is not a user's name.";
}

public sealed record LockUserRequest : LockRequest;

public sealed record UnlockUserRequest : LockRequest;

/// <param name="IsChanged">False if the user was in this state already.</param>
/// <param name="Confirmed">The proxies that are known to apply it.</param>
public sealed record LockAnswer(string User, bool IsLocked, bool IsChanged, IReadOnlyList<string> Confirmed, IReadOnlyList<UnansweredProxy> Unanswered) : Answer
{
    internal override IReadOnlyList<UnansweredProxy> Silent => Unanswered;

    internal override string ToText() => ControlCharacters.Escape(
        (IsLocked ? $"{User} {(IsChanged ? "is locked" : "was locked already")}: no logins, no sending, and sessions end. Mail for the user still arrives."
            : Unanswered.Count > 0 ? $"Consul has no lock of {User} now, but not every proxy has followed."
        : IsChanged ? $"{User} is no longer locked." : $"{User} was not locked.")
        + (Confirmed.Count == 0 ? " No proxy has confirmed it." : $" Confirmed by {string.Join(", ", Confirmed)}."));
}

public sealed record FindUsersRequest : Request<FoundUsers>
{
    [Argument("TEXT", "A part of the name.")]
    public required string Part { get; init; }
}

/// <param name="HasMore">True if more names have this part.</param>
public sealed record FoundUsers(IReadOnlyList<string> Users, bool HasMore, IReadOnlyList<UnansweredProxy> Unanswered) : Answer
{
    internal override IReadOnlyList<UnansweredProxy> Silent => Unanswered;

    internal override string ToText() => Users.Count == 0 ? "No user in a users' file, with a session or with a lock has this in the name."
        : string.Join('\n', Users.Select(ControlCharacters.Escape)) + (HasMore ? "\nThere are more." : "");
}
