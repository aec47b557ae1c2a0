using MailProxy.MoveApi;

namespace MailProxy.Operations.Users;

public abstract record HoldRequest : Request<HoldAnswer>
{
    [Argument("USER", "The canonical name, or an address.")]
    public required string User { get; init; }
}

public sealed record HoldUserRequest : HoldRequest;

public sealed record ReleaseUserRequest : HoldRequest;

/// <param name="State"><c>held</c> or <c>active</c>.</param>
public sealed record HoldAnswer(string User, string Store, string State) : Answer
{
    internal override string ToText() => State == "held"
        ? $"{User} is on hold: new logins and mail wait. Open sessions go on until you end them: mailproxy sessions kick {ShellWord.Of(User)}\n"
            + $"To end the hold: mailproxy user release {ShellWord.Of(User)}"
        : $"{User} can log in again, at {Store}.";
}
