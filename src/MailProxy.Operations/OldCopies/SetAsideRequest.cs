namespace MailProxy.Operations.OldCopies;

public sealed record SetAsideRequest : Request<SetAsideAnswer>
{
    [Argument("USER", "Only the files of this user.")]
    public string? User { get; init; }
}
