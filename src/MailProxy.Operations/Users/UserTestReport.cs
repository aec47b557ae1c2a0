namespace MailProxy.Operations.Users;

/// <summary>Prints the results of <c>mailproxy user test</c> as they arrive, or collects them for JSON.</summary>
internal sealed class UserTestReport(string user, TextWriter? output)
{
    private readonly List<string> _steps = [];
    private LookupResult? _address;
    private AuthenticationResult? _verdict;
    private AuthenticationResult? _account;

    public void Step(string text)
    {
        _steps.Add(text);
        Tell($"  {text}");
    }

    /// <summary>Treats the tested name as a mail address, and prints which users get its mail.</summary>
    public void LookedUp(LookupResult result)
    {
        _address = result;
        var users = string.Join(
            ", ", result.Users.Select(one => $"{one.Name} (home {one.Home ?? "not named"})").Concat(result.Elsewhere.Select(one => $"{one} (elsewhere)")));
        Tell($"as an address: {result.Outcome}{(users.Length > 0 ? $": {users}" : "")}{InBrackets(result.Detail)}");
        Tell("as a login:");
    }

    /// <summary>Prints whether the account is disabled or expired, even after a wrong password.</summary>
    public void Inspected(AuthenticationResult account)
    {
        _account = account.Outcome is AuthenticationOutcome.Disabled or AuthenticationOutcome.Expired ? account : null;
        if (_account is not null && _verdict?.Outcome != _account.Outcome)
        {
            Tell($"the account is {_account.Outcome.ToString().ToLowerInvariant()}, so the right password would be refused as well{InBrackets(_account.Detail)}");
        }
        else if (LoginName.BlankOf(user) is { } blank)
        {
            Tell($"'{user}' has {blank}, so logins with it are refused");
        }
    }

    public void Judged(AuthenticationResult result)
    {
        _verdict = result;
        Tell($"verdict: {result.Outcome}{InBrackets(result.Detail)}");
        if (result.User is { } found)
        {
            Tell($"  user {found.Name}, {(found.Address is { } server ? $"server {server.Host}:{server.Port}" : $"home {found.Home ?? "not named: domain or slot decides"}")}");
            foreach (var (name, value) in found.Attributes.OrderBy(attribute => attribute.Key, StringComparer.Ordinal))
            {
                Tell($"  {name} = {value}");
            }
        }

        if (result.IsUnchecked)
        {
            Tell("  the password is left to the store, because HttpAuth:ChecksPasswords is off");
        }

        if (result.Outcome == AuthenticationOutcome.TemporarilyUnavailable)
        {
            Tell("  clients get a temporary failure, not the message that their password or token is wrong");
        }
    }

    public TestLoginAnswer ToAnswer() => new(
        user,
        _address is { } found ? new(found.Outcome, [.. found.Users.Select(one => new TestedMember(one.Name, one.Home))], found.Elsewhere, found.Detail) : null,
        _steps,
        _account?.Outcome,
        _verdict is null ? null : new(_verdict.Outcome, _verdict.Detail, _verdict.User is { } one ? new(one.Name, one.Home, one.Attributes) : null));

    private static string InBrackets(string detail) => detail.Length == 0 ? "" : $" ({detail})";

    // Control characters from a directory are replaced, because they could change what the terminal shows.
    private void Tell(string line) => output?.WriteLine(string.Concat(line.Select(character => char.IsControl(character) ? ' ' : character)));
}
