namespace MailProxy.Operations.Users;

/// <param name="HasMore">True if more names have this part.</param>
public sealed record FoundUsers(IReadOnlyList<string> Users, bool HasMore, IReadOnlyList<UnansweredProxy> Unanswered) : Answer
{
    /// <summary>Null without <c>--details</c>.</summary>
    public IReadOnlyList<UserLine>? Details { get; init; }

    internal override IReadOnlyList<UnansweredProxy> Silent => Unanswered;

    internal override string ToText()
    {
        if (Users.Count == 0)
        {
            return "No user in a users' file, with a session or with a lock has this in the name.";
        }

        var table = new TextTable("USER", "STORE", "STATE");
        Details?.ToList().ForEach(line => table.Add(line.User, line.Store, line.State));
        var found = Details is null ? string.Join('\n', Users.Select(ControlCharacters.Escape)) : table.ToString();
        return found + (HasMore ? "\nThere are more." : "");
    }
}

/// <param name="Store">Null if it is not known.</param>
/// <param name="State">active, locked, held, disabled, expired or unknown. Null if the directory does not tell.</param>
public sealed record UserLine(string User, string? Store, string? State);

public sealed record FindUsersRequest : Request<FoundUsers>
{
    [Argument("TEXT", "A part of the name.")]
    public required string Part { get; init; }

    [Option("Also show each user's store and state.")]
    public bool Details { get; init; }
}
