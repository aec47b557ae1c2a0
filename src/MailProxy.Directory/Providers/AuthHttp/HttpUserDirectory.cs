namespace MailProxy.Directory.Providers.AuthHttp;

/// <summary>Asks a service that speaks nginx's auth_http protocol, which docs/directory-http.md describes.</summary>
public sealed class HttpUserDirectory : IDirectoryProvider
{
    private readonly HttpAuthOptions _options;
    private readonly AuthServices _services;
    private readonly HttpAddresses _addresses;
    private readonly DomainSet _domains;
    private readonly string _delimiters;

    public HttpUserDirectory(HttpAuthOptions options, ILogger logger, TimeProvider time, string delimiters = AddressRule.UsualDelimiters)
    {
        ArgumentNullException.ThrowIfNull(options);
        (_options, _delimiters) = (options, delimiters);
        _services = new AuthServices(options, logger, time);
        _domains = new DomainSet(options.Domains);
        _addresses = new HttpAddresses(_services, RequestHeaders.Configured(options, "smtp", facts: null), _domains, delimiters, time);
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
        headers.AddRange(RequestHeaders.Configured(_options, request.Protocol, request.Facts));
        var (answer, url) = await _services.AskAsync(request.AuthenticationId, headers, cancellationToken);
        return answer switch
        {
            HttpAnswer.Accepted accepted => Accept(accepted, request, url),
            HttpAnswer.Refused refused => new AuthenticationResult(
                refused.IsTemporary ? AuthenticationOutcome.TemporarilyUnavailable : AuthenticationOutcome.WrongPassword,
                Detail: $"{url}: {refused.Words.Text}",
                Refusal: refused.Words),
            _ => new AuthenticationResult(AuthenticationOutcome.TemporarilyUnavailable, Detail: $"{url}: {answer.Reason}"),
        };
    }

    public ValueTask<ChallengeResult> ChallengeAsync(ChallengeRequest request, CancellationToken cancellationToken) =>
        ValueTask.FromResult(StoredKeys.NotShown("the service"));

    public ValueTask<LookupResult> LookUpAsync(string address, CancellationToken cancellationToken) =>
        LookUpAsync(address, isForMail: true, cancellationToken);

    public bool HasDomainOf(string name) => _domains.HasDomainOf(name);

    public Task<UserListing> ListDomainsAsync(CancellationToken cancellationToken) => Task.FromResult(_domains.Listing);

    public ValueTask DisposeAsync() => _services.DisposeAsync();

    private async ValueTask<LookupResult> LookUpAsync(string address, bool isForMail, CancellationToken cancellationToken)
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
            return LookupResult.OfUnlisted(_domains.OneForm(address), _delimiters, "the address was not looked up: the store decides");
        }

        return await _addresses.LookUpAsync(address, hasDomains: !_domains.IsEmpty || HasChainDomains, isForMail, cancellationToken);
    }

    // Finds a user without checking the password. The user is looked up as a mail recipient, because every other auth_http request needs a password.
    private async ValueTask<AuthenticationResult> AnswerVouchedAsync(AuthenticationRequest request, CancellationToken cancellationToken)
    {
        var found = await LookUpAsync(request.AuthenticationId, isForMail: false, cancellationToken);
        return found switch
        {
            { Outcome: LookupOutcome.Found, Users: [var user] } when request.Kind == CredentialKinds.Tokens && OnlyGetsMail(request.AuthenticationId, found) =>
                new AuthenticationResult(AuthenticationOutcome.NotAuthorized, user, $"the name only forwards mail to {user.Name}; {found.Detail}"),
            { Outcome: LookupOutcome.Found, Users: [var user] } when request.IsInspection && OnlyGetsMail(request.AuthenticationId, found) =>
                new AuthenticationResult(AuthenticationOutcome.Authenticated, UserOf(request.AuthenticationId), found.Detail) { IsUntold = true },
            { Outcome: LookupOutcome.Found, Users: [var user] } =>
                new AuthenticationResult(AuthenticationOutcome.Authenticated, user, $"password not checked; {found.Detail}"),
            { Outcome: LookupOutcome.TemporarilyUnavailable } => new AuthenticationResult(AuthenticationOutcome.TemporarilyUnavailable, Detail: found.Detail),

            // The service was not asked about this name, and may accept its login.
            { Outcome: LookupOutcome.NotOurDomain } when request.IsInspection =>
                new AuthenticationResult(AuthenticationOutcome.NoSuchUser, Detail: found.Detail) { IsUntold = true },
            _ => new AuthenticationResult(AuthenticationOutcome.NoSuchUser, Detail: found.Detail),
        };
    }

    // A lookup also follows forwardings, catch-all addresses and "+detail". A token for such an address must not open the mailbox that gets its mail.
    private bool OnlyGetsMail(string typed, LookupResult found)
    {
        var (name, user) = (_domains.OneForm(typed), found.Users[0]);
        var isSubaddress = found.Match != AddressMatch.Whole || user.Name == AddressRule.WithoutList(name, _delimiters).Address;
        return user.Name != name && (isSubaddress || user is { Home: null, Address: null });
    }

    private AuthenticationResult Accept(HttpAnswer.Accepted accepted, AuthenticationRequest request, string url)
    {
        using var password = accepted.Password;
        var isUnchecked = !_options.ChecksPasswords && request.Proof is not { IsVerified: true };
        var (name, atStore) = (accepted.UserBehind(request.AuthenticationId), accepted.User);

        // Such a name never gets the account's rights, because an unchecked password opens only the session at the store.
        if (isUnchecked && SharedMailboxName.Of(name) is { } shared)
        {
            (name, atStore) = (shared.Account, atStore ?? name);
        }

        var login = atStore is null && password is null
            ? null
            : new StoreCredentials(atStore, password is null ? null : SealedSecret.Seal(password.Octets.Span, request.Secret));
        return new AuthenticationResult(AuthenticationOutcome.Authenticated, UserOf(name, accepted.Home, accepted.Address, login), url)
        {
            IsUnchecked = isUnchecked,
        };
    }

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
