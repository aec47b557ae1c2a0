namespace MailProxy.Operations.Users;

public sealed record RouteRequest : Request<RouteAnswer>
{
    [Argument("USER", "A user's name, or any address. For an alias, all its users are shown.")]
    public required string User { get; init; }

    [Option("As a client of this protocol.")]
    public MailProtocol Protocol { get; init; } = MailProtocol.Imap;

    [Option("Only the address of the server that has the user.")]
    public bool Server { get; init; }
}
