namespace MailProxy.Directory.Providers.Stores;

/// <summary>A directory without a list of users. A login is tried at the store to which its name is routed.</summary>
/// <param name="check">Null in commands that try no login.</param>
internal sealed class StoreUserDirectory(StoreDirectoryOptions options, StoreCheck? check, string delimiters) : IDirectoryProvider
{
    private const string Untold = "only the user's store knows the account";

    private readonly DomainSet _domains = new(options.Domains);

    public string? DefaultDomain => options.DefaultDomain;

    public string? Unreadiness => null;

    public string? Notice => null;

    // A store may let a user in from some networks only.
    public DecidingFacts DecidesBy => DecidingFacts.ClientAddress;

    public ValueTask StartAsync(CancellationToken cancellationToken) => ValueTask.CompletedTask;

    public async ValueTask<AuthenticationResult> AuthenticateAsync(AuthenticationRequest request, CancellationToken cancellationToken)
    {
        var shared = SharedMailboxName.Of(request.AuthenticationId);
        if (NameOf(shared?.Account ?? request.AuthenticationId) is not { } name || !IsMailboxName(shared?.Mailbox ?? ""))
        {
            return new(AuthenticationOutcome.NoSuchUser, Detail: "the name is not valid, or its domain is not in Store:Domains");
        }

        if (request.AuthorizationId.Length > 0 && request.AuthorizationId != request.AuthenticationId && NameOf(request.AuthorizationId) != name)
        {
            return new(AuthenticationOutcome.NotAuthorized, Detail: "no user may act as another");
        }

        // A certificate or a ticket does not show that the account exists, so nothing may be relayed for its owner.
        if (request.Proof is not null || request.Kind != CredentialKinds.Passwords)
        {
            return new(AuthenticationOutcome.NotAuthorized, Detail: $"a store can check only a password, and {request.Mechanism} sends none");
        }

        // An operator's question.
        if (request.IsVouched)
        {
            return new(AuthenticationOutcome.Authenticated, UserOf(name), Untold) { IsUntold = true, MayIgnoreDomain = _domains.IsEmpty };
        }

        // Some servers take an empty password for an anonymous login at their LDAP server (RFC 4513 5.1.2).
        if (request.Secret.Octets.IsEmpty)
        {
            return new(AuthenticationOutcome.WrongPassword, Detail: "the password is empty");
        }

        // Another kind of store may read the name as DOMAIN\user, and check that user's password. So its verdict proves nothing about the
        // account, and opens only the session at that store.
        if (shared is { Mailbox: var mailbox })
        {
            var user = new DirectoryUser(name, null, FrozenDictionary<string, string>.Empty, Login: new(name + mailbox, null));
            return new(AuthenticationOutcome.Authenticated, user, "the password is left to the store") { IsUnchecked = true };
        }

        if (check is null)
        {
            return new(AuthenticationOutcome.TemporarilyUnavailable, Detail: "this command cannot log in at stores");
        }

        var result = request.StoreLogin is { } login ? await login.TryAsync(UserOf(name)) : null;
        return result ?? await check(UserOf(name), request, cancellationToken);
    }

    public ValueTask<LookupResult> LookUpAsync(string address, CancellationToken cancellationToken)
    {
        var whole = Completed(address);
        if (!_domains.HasDomainOf(whole))
        {
            return ValueTask.FromResult(new LookupResult(LookupOutcome.NotOurDomain, [], "the domain is not in Store:Domains"));
        }

        // The length is left to the store. SRS makes local parts of more than 64 bytes (RFC 5321 4.5.3.1).
        // A store reads "alice" in quotes as alice, which would pass her hold and her route.
        return ValueTask.FromResult(whole.StartsWith('"') || whole.Any(static character => char.IsControl(character) || char.IsWhiteSpace(character))
            ? new LookupResult(LookupOutcome.NoSuchUser, [], "no user can have this name")
            : LookupResult.OfUnlisted(_domains.OneForm(whole), delimiters, Untold, isOfStore: true));
    }

    public bool HasDomainOf(string name) => _domains.HasDomainOf(name);

    public Task<UserListing> ListDomainsAsync(CancellationToken cancellationToken) => Task.FromResult(_domains.Listing);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private static DirectoryUser UserOf(string name) => new(name, null, FrozenDictionary<string, string>.Empty) { IsOfStore = true };

    private static bool IsMailboxName(string text) =>
        text.Length <= AddressOctets.Most && !text.Any(static character => character == '*' || char.IsControl(character));

    private string Completed(string name) =>
        options.DefaultDomain.Length == 0 || name.Contains('@', StringComparison.Ordinal) ? name : $"{name}@{options.DefaultDomain}";

    // Returns the canonical name, or null if no store is to be asked about it.
    private string? NameOf(string typed)
    {
        var name = _domains.OneForm(Completed(typed));

        // Dovecot reads alice*admin as a login to alice's mailbox, which would pass her hold, her lock and her place.
        var isValid = AddressName.Parse(name, defaultDomain: "") is not null && !name.Contains('*', StringComparison.Ordinal);
        var isAllowedShort = options.ShortNames && !name.Contains('@', StringComparison.Ordinal);
        return isValid && (isAllowedShort || _domains.IsEmpty || _domains.HasDomainOf(name)) ? name : null;
    }
}
