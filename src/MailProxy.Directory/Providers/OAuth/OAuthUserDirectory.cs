namespace MailProxy.Directory.Providers.OAuth;

/// <summary>
/// Accepts users who have a valid access token of one issuer (see docs/directory-oauth.md). Every address in the configured domains counts as a user,
/// because the issuer does not tell which mail addresses exist.
/// </summary>
public sealed class OAuthUserDirectory : IDirectoryProvider
{
    /// <summary>The maximum length of a token in octets.</summary>
    internal const int LongestToken = 8_192;

    private readonly OAuthOptions _options;
    private readonly ITokenVerifier _verifier;
    private readonly TokenUser _users;
    private readonly DomainSet _domains;
    private readonly string _delimiters;

    public OAuthUserDirectory(OAuthOptions options, ILogger<OAuthUserDirectory> logger, TimeProvider time, string delimiters = AddressRule.UsualDelimiters)
    {
        ArgumentNullException.ThrowIfNull(options);
        (_options, _delimiters) = (options, delimiters);
        _verifier = options.Introspects ? new IntrospectionVerifier(options, logger, time) : new JwtVerifier(options, logger, time);
        _users = new TokenUser(options);
        _domains = new DomainSet(options.Domains);
    }

    public string? Unreadiness => _verifier.Unreadiness;

    public string? Notice => _verifier.Notice;

    public DecidingFacts DecidesBy => DecidingFacts.None;

    public CredentialKinds Takes => CredentialKinds.Tokens;

    /// <summary>The version of the issuer's keys. When the keys change, the new version invalidates the cached logins.</summary>
    public long Version => _verifier.Version;

    public async ValueTask StartAsync(CancellationToken cancellationToken) => await _verifier.StartAsync(cancellationToken);

    public async ValueTask<AuthenticationResult> AuthenticateAsync(AuthenticationRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (request.IsVouched || request.Kind != CredentialKinds.Tokens)
        {
            return new AuthenticationResult(AuthenticationOutcome.NoSuchUser, Detail: "this provider accepts only tokens");
        }

        var octets = request.Secret.Octets.Span;
        var verdict = octets.Length is 0 or > LongestToken || octets.ContainsAnyExceptInRange((byte)'!', (byte)'~')
            ? TokenVerdict.Bad($"it is not a token: a token has 1 to {LongestToken} printable characters")
            : await _verifier.VerifyAsync(Encoding.ASCII.GetString(octets), request, cancellationToken);
        return verdict is { Outcome: AuthenticationOutcome.Authenticated, Claims: { } claims } ? Accept(request, verdict, claims) : Refuse(request, verdict);
    }

    public ValueTask<LookupResult> LookUpAsync(string address, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(address);
        return ValueTask.FromResult(_domains.HasDomainOf(address)
            ? LookupResult.OfUnlisted(_domains.OneForm(address), _delimiters, "the address was not looked up: the store decides")
            : new LookupResult(LookupOutcome.NotOurDomain, [], "the domain is not one of the provider's"));
    }

    public bool HasDomainOf(string name) => _domains.HasDomainOf(name);

    public Task<UserListing> ListDomainsAsync(CancellationToken cancellationToken) => Task.FromResult(_domains.Listing);

    public ValueTask DisposeAsync() => _verifier.DisposeAsync();

    private AuthenticationResult Accept(AuthenticationRequest request, TokenVerdict verdict, TokenClaims claims)
    {
        var (name, problem) = _users.NameOf(claims);
        if (name is null)
        {
            return Refuse(request, new TokenVerdict(AuthenticationOutcome.NotAuthorized, problem));
        }

        request.Trace?.Invoke($"it is {name}'s (claim {_options.UserClaim})");
        if (!_domains.IsEmpty && !_domains.HasDomainOf(name))
        {
            return Refuse(request, new TokenVerdict(AuthenticationOutcome.NotAuthorized, $"the domain of {name} is not in {nameof(_options.Domains)}"));
        }

        if (!_users.IsSame(request.AuthenticationId, name) || !_users.IsSame(request.AuthorizationId, name))
        {
            return Refuse(request, new TokenVerdict(AuthenticationOutcome.NotAuthorized, $"the token is {name}'s, and the client asked for another user"));
        }

        return _users.TryHome(claims, out var home)
            ? new AuthenticationResult(
                AuthenticationOutcome.Authenticated, UserOf(name, home) with { Attributes = TokenUser.RulesOf(claims) },
                $"token of {_options.Issuer}")
            { GoodUntil = verdict.Until }
            : new AuthenticationResult(AuthenticationOutcome.TemporarilyUnavailable, Detail: $"claim {_options.HomeClaim} of {name} is not a store id");
    }

    private AuthenticationResult Refuse(AuthenticationRequest request, TokenVerdict verdict)
    {
        var result = new AuthenticationResult(verdict.Outcome, Detail: verdict.Detail) { MayBeForged = verdict.MayBeForged };
        return verdict.Outcome != AuthenticationOutcome.TemporarilyUnavailable
            && BearerError.Of(request.Mechanism, verdict.LacksScope, _options.Scopes, _options.Discovery) is { } error
                ? result with { LastChallenge = error }
                : result;
    }

    private static DirectoryUser UserOf(string name, string? home) => new(name, home, FrozenDictionary<string, string>.Empty);
}
