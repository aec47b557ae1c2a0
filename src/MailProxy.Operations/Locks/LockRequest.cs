namespace MailProxy.Operations.Locks;

public abstract record LockRequest : Request<LockAnswer>
{
    // With the operator's name and the time, a reason must fit into the 300 characters of a lock's note.
    private const int LongestReason = 150;

    internal const string ReasonHelp = "Why, for 'mailproxy locks' and 'user why'. Users do not see it.";

    private protected static string? NameProblem(string? name, string what) =>
        name?.Trim() is { Length: > 0 and <= 320 } plain && !plain.Any(char.IsControl) ? null : $"This is not {what}.";

    private protected static string? ReasonProblem(string? reason) =>
        reason?.Length > LongestReason ? $"--reason takes at most {LongestReason} characters." : null;
}

public abstract record UserLockRequest : LockRequest
{
    [Argument("USER", "The name as for a login.")]
    public required string User { get; init; }

    internal override string? Problem() => User?.Trim() is ['@', ..]
        ? "USER is not a user's name. For a domain: mailproxy domain lock, or domain unlock."
        : NameProblem(User, "a user's name");
}

public sealed record LockUserRequest : UserLockRequest
{
    [Option(ReasonHelp, Placeholder = "TEXT")]
    public string? Reason { get; init; }

    internal override string? Problem() => base.Problem() ?? ReasonProblem(Reason);
}

public sealed record UnlockUserRequest : UserLockRequest;

public abstract record DomainLockRequest : LockRequest
{
    [Argument("DOMAIN", "The domain of the users' names. Subdomains are not included.")]
    public required string Domain { get; init; }

    internal override string? Problem() =>
        Domain?.AsSpan().ContainsAny('@', '/', ' ') == true ? "Give only a domain, such as example.org." : NameProblem(Domain, "a domain");
}

public sealed record LockDomainRequest : DomainLockRequest
{
    [Option(ReasonHelp, Placeholder = "TEXT")]
    public string? Reason { get; init; }

    internal override string? Problem() => base.Problem() ?? ReasonProblem(Reason);
}

public sealed record UnlockDomainRequest : DomainLockRequest;
