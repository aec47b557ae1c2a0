namespace MailProxy.Operations.Users;

public sealed record FindUsersRequest : Request<FoundUsers>
{
    [Argument("TEXT", "A part of the name.")]
    public required string Part { get; init; }

    [Option("Also show each user's store and state.")]
    public bool Details { get; init; }
}
