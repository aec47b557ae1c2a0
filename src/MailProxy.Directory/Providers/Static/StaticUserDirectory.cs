namespace MailProxy.Directory.Providers.Static;

/// <summary>Accepts every valid name with the same password, for tests and benchmarks.</summary>
public sealed class StaticUserDirectory : IDirectoryProvider
{
    private readonly PasswordHash _password;
    private readonly DomainSet _domains;
    private readonly string _delimiters;

    public StaticUserDirectory(StaticDirectoryOptions options, string delimiters = AddressRule.UsualDelimiters)
    {
        _password = PasswordParser.TryParse(options.Password, out var hash, out var error) ? hash : throw new ArgumentException(error, nameof(options));
        _domains = new DomainSet(options.Domains);
        _delimiters = delimiters;
    }

    public string? Unreadiness => null;

    public string? Notice => "every user exists and has the same password: not for real users";

    public ValueTask StartAsync(CancellationToken cancellationToken) => ValueTask.CompletedTask;

    /// <summary>Compares the password on the caller's thread. A slow password scheme would block this thread.</summary>
    public ValueTask<AuthenticationResult> AuthenticateAsync(AuthenticationRequest request, CancellationToken cancellationToken)
    {
        // If no other provider is configured, logins with tokens also arrive here, and must be refused.
        var matches = request.IsVouched
            || (request.Proof is { } proof ? proof.IsVerified || proof.Matches(_password)
                : request.Kind == CredentialKinds.Passwords && _password.Verify(request.Secret.Octets.Span));
        var name = _domains.OneForm(request.AuthenticationId);
        if (request.AuthorizationId.Length > 0 && _domains.OneForm(request.AuthorizationId) != name)
        {
            return ValueTask.FromResult(new AuthenticationResult(AuthenticationOutcome.NotAuthorized, Detail: "no user may act as another"));
        }

        return ValueTask.FromResult((matches, IsOurs(name)) switch
        {
            (false, _) => new AuthenticationResult(AuthenticationOutcome.WrongPassword, Detail: "static"),
            (_, false) => new AuthenticationResult(AuthenticationOutcome.NoSuchUser, Detail: "the domain is not local"),
            _ => new AuthenticationResult(AuthenticationOutcome.Authenticated, UserOf(name), "static"),
        });
    }

    public ValueTask<ChallengeResult> ChallengeAsync(ChallengeRequest request, CancellationToken cancellationToken) =>
        ValueTask.FromResult(StoredKeys.Of([_password], request.Scheme, request.UserName));

    public ValueTask<LookupResult> LookUpAsync(string address, CancellationToken cancellationToken)
    {
        // Each user exists, so no name is left for the store to prove.
        var name = _domains.OneForm(address);
        return ValueTask.FromResult(IsOurs(name)
            ? LookupResult.OfUnlisted(name, _delimiters, "") with { IsUnlisted = false }
            : new LookupResult(LookupOutcome.NotOurDomain, []));
    }

    public bool HasDomainOf(string name) => _domains.HasDomainOf(name);

    public Task<UserListing> ListDomainsAsync(CancellationToken cancellationToken) => Task.FromResult(_domains.Listing);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private static DirectoryUser UserOf(string name) => new(name, null, FrozenDictionary<string, string>.Empty);

    private bool IsOurs(string name)
    {
        var at = name.LastIndexOf('@');
        return at > 0 && at < name.Length - 1 && (_domains.IsEmpty || _domains.Contains(name[(at + 1)..]));
    }
}
