namespace MailProxy.Operations.Stores;

public sealed record ServerUsersRequest : Request<ServerUsersAnswer>
{
    [Argument("STORE", "The store's id.")]
    public required string Store { get; init; }

    [Argument("SERVER", "The server's name or address.")]
    public required string Server { get; init; }

    [Option("For a store that cannot list its users: a file with them, one on each line.", IsLocal = true, Placeholder = "FILE")]
    public string? Users { get; init; }
}

public sealed record ServerUsersAnswer(IReadOnlyList<string> Users) : Answer
{
    internal override string? ToText() => Users.Count == 0 ? null : string.Join('\n', Users);
}
