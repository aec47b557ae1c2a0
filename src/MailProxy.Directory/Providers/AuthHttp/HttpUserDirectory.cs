namespace MailProxy.Directory.Providers.AuthHttp;

/// <summary>Asks a service that speaks nginx's auth_http protocol, which docs/directory-http.md describes.</summary>
public sealed class HttpUserDirectory : IDirectoryProvider
{
    // The usual values of Dovecot's setting auth_master_user_separator, which are rare in addresses.
    private const string MasterSeparators = "*%!|";

    private static readonly TimeSpan ProbeEvery = TimeSpan.FromMinutes(1);

    // No site has this domain (RFC 6761 6.4).
    private static readonly string Foreigner = $"nobody@{Guid.NewGuid():N}.invalid";

    private readonly HttpAuthOptions _options;
    private readonly AuthServices _services;
    private readonly TimeProvider _time;
    private readonly DomainSet _domains;
    private readonly string _delimiters;

    // When the service has last refused Foreigner, as a timestamp.
    private volatile StrongBox<long>? _refusedAt;

    public HttpUserDirectory(HttpAuthOptions options, ILogger logger, TimeProvider time, string delimiters = AddressName.UsualDelimiters)
    {
        ArgumentNullException.ThrowIfNull(options);
        (_options, _time, _delimiters) = (options, time, delimiters);
        _services = new AuthServices(options, logger, time);
        _domains = new DomainSet(options.Domains);
    }

    /// <summary>True if a chain asks this provider only about certain domains.</summary>
    public bool HasChainDomains { get; init; }

    public string? Unreadiness => _services.Unreadiness;

    public string? Notice => _services.Notice;

    public DecidingFacts DecidesBy => _options.Facts;

    public async ValueTask StartAsync(CancellationToken cancellationToken) => await _services.StartAsync(cancellationToken);

    public async ValueTask<AuthenticationResult> AuthenticateAsync(AuthenticationRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (request.IsInspection && _options.LookUp == HttpLookUp.None)
        {
            return new AuthenticationResult(AuthenticationOutcome.Authenticated, UserOf(request.AuthenticationId.ToLowerInvariant()))
            {
                IsUntold = true,
                MayIgnoreDomain = !_options.ChecksPasswords && _options.Domains.Count <= 1,
            };
        }

        if (request.IsVouched)
        {
            return await AnswerVouchedAsync(request, cancellationToken);
        }

        if (request.AuthorizationId.Length > 0 && _domains.OneForm(request.AuthorizationId) != _domains.OneForm(request.AuthenticationId))
        {
            return new AuthenticationResult(
                AuthenticationOutcome.NotAuthorized, Detail: "the auth_http protocol cannot tell whether a user may act as another");
        }

        if (request.Proof is ScramProof)
        {
            return new AuthenticationResult(AuthenticationOutcome.WrongPassword, Detail: StoredKeys.CannotJudge("the service"));
        }

        var headers = RequestHeaders.OfLogin(request with { AuthenticationId = _domains.AsKnown(request.AuthenticationId) }, _options.PassClientCertificate);
        var (answer, url) = await AskAsync(request.AuthenticationId, headers, cancellationToken);
        return answer switch
        {
            HttpAnswer.Accepted accepted => Accept(accepted, request, url),
            HttpAnswer.Refused refused => new AuthenticationResult(
                refused.IsTemporary ? AuthenticationOutcome.TemporarilyUnavailable : AuthenticationOutcome.WrongPassword,
                Detail: $"{url}: {refused.Words.Text}",
                Refusal: refused.Words),
            _ => new AuthenticationResult(AuthenticationOutcome.TemporarilyUnavailable, Detail: ProblemOf(answer, url)),
        };
    }

    public ValueTask<ChallengeResult> ChallengeAsync(ChallengeRequest request, CancellationToken cancellationToken) =>
        ValueTask.FromResult(StoredKeys.NotShown("the service"));

    public async ValueTask<LookupResult> LookUpAsync(string address, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(address);
        var isOurs = _domains.IsEmpty
            ? _options.LookUp == HttpLookUp.Auth && address.LastIndexOf('@') is > 0 and var at && at < address.Length - 1 : _domains.HasDomainOf(address);
        if (!isOurs)
        {
            return new LookupResult(LookupOutcome.NotOurDomain, [], "the domain is not one of the provider's");
        }

        if (_options.LookUp == HttpLookUp.None)
        {
            return LookupResult.OfUnlisted(UserOf(_domains.UserOf(address, _delimiters)), "the address was not looked up: the store decides");
        }

        var found = await AskAboutAsync(address, cancellationToken);
        var plain = _domains.UserOf(address, _delimiters);
        return found.Outcome == LookupOutcome.NoSuchUser && plain != _domains.OneForm(address)
            ? (await AskAboutAsync(plain, cancellationToken)).FoundBy(AddressMatch.WithoutDetail)
            : found;
    }

    private async ValueTask<LookupResult> AskAboutAsync(string address, CancellationToken cancellationToken)
    {
        var (answer, url) = await AskAsync(address, RequestHeaders.OfLookUp(_domains.AsKnown(address)), cancellationToken);
        switch (answer)
        {
            case HttpAnswer.Accepted accepted:
                accepted.Password?.Dispose();
                return await FindDomainProblemAsync(cancellationToken) is { } problem
                    ? new LookupResult(LookupOutcome.TemporarilyUnavailable, [], problem)
                    : Found(accepted, address, url);
            case HttpAnswer.Refused { IsTemporary: false } refused:
                return new LookupResult(LookupOutcome.NoSuchUser, [], $"{url}: {refused.Words.Text}");
            case HttpAnswer.Refused refused:
                return new LookupResult(LookupOutcome.TemporarilyUnavailable, [], $"{url}: {refused.Words.Text}");
            default:
                return new LookupResult(LookupOutcome.TemporarilyUnavailable, [], ProblemOf(answer, url));
        }
    }

    public bool HasDomainOf(string name) => _domains.HasDomainOf(name);

    public ValueTask DisposeAsync() => _services.DisposeAsync();

    // Behind nginx, many services accept every recipient, and leave the rule against relaying to the mail server. That server trusts the proxy.
    private async ValueTask<string?> FindDomainProblemAsync(CancellationToken cancellationToken)
    {
        if (!_domains.IsEmpty || HasChainDomains || (_refusedAt is { } at && _time.GetElapsedTime(at.Value) < ProbeEvery))
        {
            return null;
        }

        var (answer, url) = await AskAsync(Foreigner, RequestHeaders.OfLookUp(Foreigner), cancellationToken);
        switch (answer)
        {
            case HttpAnswer.Refused { IsTemporary: false }:
                _refusedAt = new(_time.GetTimestamp());
                return null;
            case HttpAnswer.Accepted accepted:
                accepted.Password?.Dispose();
                return $"{url} also accepts {Foreigner}, so the proxy would be an open relay: name your domains in HttpAuth:Domains";
            default:
                return $"{url} does not refuse {Foreigner}: let it do so, or name your domains in HttpAuth:Domains";
        }
    }

    // Finds a user without checking the password. The user is looked up as a mail recipient, because every other auth_http request needs a password.
    private async ValueTask<AuthenticationResult> AnswerVouchedAsync(AuthenticationRequest request, CancellationToken cancellationToken)
    {
        var found = await LookUpAsync(request.AuthenticationId, cancellationToken);
        return found switch
        {
            { Outcome: LookupOutcome.Found, Users: [var user] } when request.Kind == CredentialKinds.Tokens && OnlyGetsMailOf(user, request.AuthenticationId) =>
                new AuthenticationResult(AuthenticationOutcome.NotAuthorized, user, $"the name only forwards mail to {user.Name}; {found.Detail}"),
            { Outcome: LookupOutcome.Found, Users: [var user] } when request.IsInspection && OnlyGetsMailOf(user, request.AuthenticationId) =>
                new AuthenticationResult(AuthenticationOutcome.Authenticated, UserOf(request.AuthenticationId), found.Detail) { IsUntold = true },
            { Outcome: LookupOutcome.Found, Users: [var user] } =>
                new AuthenticationResult(AuthenticationOutcome.Authenticated, user, $"password not checked; {found.Detail}"),
            { Outcome: LookupOutcome.TemporarilyUnavailable } => new AuthenticationResult(AuthenticationOutcome.TemporarilyUnavailable, Detail: found.Detail),
            _ => new AuthenticationResult(AuthenticationOutcome.NoSuchUser, Detail: found.Detail),
        };
    }

    // A lookup also follows forwardings, catch-all addresses and "+detail". A token for such an address must not open the mailbox that gets its mail.
    private bool OnlyGetsMailOf(DirectoryUser user, string name) => _domains.OneForm(UserBehind(user.Name, name)) != _domains.OneForm(name)
        && (user is { Home: null, Address: null } || user.Name == _domains.OneForm(_domains.UserOf(name, _delimiters)));

    // Repeats the request while the service answers "WAIT". The caller gets only the final answer.
    private async Task<(HttpAnswer Answer, string Url)> AskAsync(
        string user, IReadOnlyList<KeyValuePair<string, string>> headers, CancellationToken cancellationToken)
    {
        for (var repeats = 0; ; repeats++)
        {
            var (answer, url) = await _services.AskAsync(user, headers, cancellationToken);
            if (answer is not HttpAnswer.Later later || repeats == _options.Repeats)
            {
                return (answer, url);
            }

            await Task.Delay(later.Wait, _time, cancellationToken);
        }
    }

    // If the address is an alias, the service returns the users behind the alias. If the service names a store, the address counts as local, even if it is
    // outside the configured domains.
    private LookupResult Found(HttpAnswer.Accepted accepted, string address, string url)
    {
        var names = accepted is { User: { } said, Home: null, Address: null }
            ? said.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries) : [accepted.User ?? address];
        string[] elsewhere = accepted is { Home: null, Address: null } && !_domains.IsEmpty
            ? [.. names.Where(name => name.Contains('@', StringComparison.Ordinal) && !_domains.HasDomainOf(name)).Select(AddressName.Elsewhere)
                .OfType<string>()]
            : [];
        DirectoryUser[] users =
            [.. names.Where(name => !elsewhere.Contains(AddressName.Elsewhere(name))).Select(name => UserOf(name, accepted.Home, accepted.Address))];
        return new LookupResult(LookupOutcome.Found, users, url) { Elsewhere = elsewhere };
    }

    private string ProblemOf(HttpAnswer answer, string url) => answer switch
    {
        HttpAnswer.Unusable unusable => $"{url}: {unusable.Problem}",
        _ => $"{url}: it said Auth-Status: WAIT {_options.Repeats + 1} times",
    };

    private AuthenticationResult Accept(HttpAnswer.Accepted accepted, AuthenticationRequest request, string url)
    {
        using var password = accepted.Password;
        var login = accepted.User is null && password is null
            ? null
            : new StoreCredentials(accepted.User, password is null ? null : SealedSecret.Seal(password.Octets.Span, request.Secret));
        return new AuthenticationResult(
            AuthenticationOutcome.Authenticated, UserOf(UserBehind(accepted.User, request.AuthenticationId), accepted.Home, accepted.Address, login), url)
        {
            IsUnchecked = !_options.ChecksPasswords && request.Proof is not { IsVerified: true },
        };
    }

    // A service may return a Dovecot master login, such as alice@example.org*proxy. The user is then the part before the separator.
    private static string UserBehind(string? said, string asked) =>
        said is null
        || (said.Length > asked.Length && said.StartsWith(asked, StringComparison.OrdinalIgnoreCase) && MasterSeparators.Contains(said[asked.Length]))
            ? asked : said;

    private DirectoryUser UserOf(string name, string? home = null, StoreAddress? address = null, StoreCredentials? login = null) =>
        new(_domains.OneForm(name), home, FrozenDictionary<string, string>.Empty, address, login);
}

public enum HttpLookUp
{
    /// <summary>
    /// The service is never asked about addresses. Each address in the configured domains counts as a user. If the user does not exist, the store refuses the
    /// recipient (RCPT).
    /// </summary>
    None,

    /// <summary>
    /// The proxy asks the service about each address, with the header <c>Auth-Method: none</c>. nginx sends the same request for an SMTP client that has not
    /// logged in.
    /// </summary>
    Auth,
}
