namespace MailProxy.Directory.Providers.Ldap;

/// <summary>
/// Finds users in an LDAP directory (see docs/directory-ldap.md). The calls of the LDAP library block, so they run on dedicated threads.
/// <see cref="LdapDirectoryOptions"/> limits all waiting times, queues and connections. If the LDAP server's answer is unclear, the login fails with a
/// temporary fault.
/// </summary>
public sealed class LdapUserDirectory : IDirectoryProvider
{
    // This encoding throws for invalid UTF-8. The default encoding would replace invalid octets, and the LDAP server would then get a password that the client
    // did not send.
    private static readonly UTF8Encoding Strict = new(false, throwOnInvalidBytes: true);

    private readonly LdapDirectoryOptions _options;
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private readonly PasswordChecks _checks = new();
    private readonly LearntDecoys _decoys = new();
    private readonly BindTimes _binds = new();
    private LdapParts? _parts;
    private string? _problem = "the directory is not started yet";
    private readonly string _delimiters;
    private int _disposed;

    public LdapUserDirectory(
        LdapDirectoryOptions options, ILogger<LdapUserDirectory> logger, TimeProvider time, string delimiters = AddressRule.UsualDelimiters)
    {
        ArgumentNullException.ThrowIfNull(options);
        (_options, _logger, _time, _delimiters) = (options, logger, time, delimiters);
    }

    public string? DefaultDomain => _options.DefaultDomain;

    public string? Unreadiness => _parts is not { } parts ? _problem : parts.Servers.Unreadiness is { } why ? $"no LDAP server answers: {why}" : null;

    public DecidingFacts DecidesBy => DecidingFacts.None;

    public string? Notice => Unreadiness is not null ? null : _parts?.Servers.Problems ?? _parts?.ClearText;

    public async ValueTask StartAsync(CancellationToken cancellationToken)
    {
        try
        {
            _parts = LdapParts.Create(_options, _delimiters, _logger, _time);
        }
        catch (ArgumentException exception)
        {
            _problem = exception.Message;
            LdapLog.Unusable(_logger, _problem);
            return;
        }

        // Errors are reported by the properties Unreadiness and Notice.
        await _parts.Servers.StartAsync(cancellationToken).WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public async ValueTask<AuthenticationResult> AuthenticateAsync(AuthenticationRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        try
        {
            return await JudgeAsync(request, cancellationToken);
        }
        catch (LdapFaultException fault)
        {
            return new AuthenticationResult(
                AuthenticationOutcome.TemporarilyUnavailable, Detail: fault.Message)
            { HasAnswered = fault.Fault == LdapFault.Unusable };
        }
    }

    public async ValueTask<ChallengeResult> ChallengeAsync(ChallengeRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (_options.Mode == LdapMode.Bind)
        {
            return StoredKeys.NotShown("the LDAP server (Mode bind)");
        }

        try
        {
            var parts = Parts;
            var name = LdapName.Parse(request.UserName, _options.DefaultDomain);
            var account = name is not null && parts.Domains.MayBeOurs(name)
                ? await AskAsync(deadline => parts.Queries.FindUser(name, deadline), cancellationToken)
                : null;
            return account is null
                ? new ChallengeResult(ChallengeOutcome.NoSuchUser, UserName: name?.Text, Detail: "no entry has this name")
                : StoredKeys.Of(StoredPasswords.Parse(account.Passwords, account.AppPasswords).All, request, name!.Text);
        }
        catch (LdapFaultException fault)
        {
            return new ChallengeResult(ChallengeOutcome.TemporarilyUnavailable, Detail: fault.Message);
        }
    }

    public async ValueTask<LookupResult> LookUpAsync(string address, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(address);
        if (LdapName.Parse(address, _options.DefaultDomain) is not { } name)
        {
            return new LookupResult(
                address.Contains('@', StringComparison.Ordinal) ? LookupOutcome.NotOurDomain : LookupOutcome.NoSuchUser, [], "not an address");
        }

        try
        {
            var parts = Parts;
            return parts.Domains.MayBeOurs(name)
                ? await LookUpAsync(parts, name, cancellationToken)
                : new LookupResult(LookupOutcome.NotOurDomain, [], $"{name.Domain} is not one of {nameof(_options.Domains)}");
        }
        catch (LdapFaultException fault)
        {
            return new LookupResult(LookupOutcome.TemporarilyUnavailable, [], fault.Message);
        }
    }

    public async Task<UserListing> ListUsersAsync(CancellationToken cancellationToken) =>
        _parts is { } parts ? await new LdapUserList(_options, parts).ReadAsync(cancellationToken) : UserListing.Failed(_problem ?? "");

    public async Task<UserListing> ListDomainsAsync(CancellationToken cancellationToken) =>
        _options.DomainFilter.Length == 0 ? UserListing.Of(_options.Domains) : (await ListUsersAsync(cancellationToken)).ToDomains();

    public bool HasDomainOf(string name) => LdapName.Parse(name, "") is { } parsed && _parts?.Domains.IsListed(parsed) == true;

    public int Forget(string user) => _parts?.Wrong.Forget(user) ?? 0;

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) == 1)
        {
            return;
        }

        if (_parts is { } parts)
        {
            _problem = "the directory is closed";
            _parts = null;
            await parts.DisposeAsync();
        }

        await _checks.DisposeAsync();
    }

    private LdapParts Parts => _parts ?? throw new LdapFaultException(LdapFault.Unreachable, _problem ?? "");

    private async Task<AuthenticationResult> JudgeAsync(AuthenticationRequest request, CancellationToken cancellationToken)
    {
        var parts = Parts;
        if (request.IsVouched)
        {
            return await AnswerVouchedAsync(parts, request, cancellationToken);
        }

        if (request.Proof is { IsVerified: false } && _options.Mode == LdapMode.Bind)
        {
            return new AuthenticationResult(AuthenticationOutcome.WrongPassword, Detail: StoredKeys.CannotJudge("the LDAP server (Mode bind)"));
        }

        var password = request.Proof is null ? Password(request.Secret) : null;
        if (password is null && request.Proof is null)
        {
            // Empty passwords and passwords with a NUL are not sent. The server would treat an empty password as an anonymous login (RFC 4513 5.1.2), and
            // libldap would cut a password at a NUL.
            return new AuthenticationResult(AuthenticationOutcome.WrongPassword, Detail: "the password is empty, contains a NUL or is not UTF-8");
        }

        var name = LdapName.Parse(request.AuthenticationId, _options.DefaultDomain);
        if (name is not null && !parts.Domains.MayBeOurs(name))
        {
            return new AuthenticationResult(AuthenticationOutcome.NoSuchUser, Detail: $"{name.Domain} is not one of {nameof(_options.Domains)}");
        }

        LdapAccount? account = null;
        BindVerdict verdict = default;
        if (name is not null)
        {
            (account, verdict) = await AskAsync(deadline => Find(parts, name, password, deadline), cancellationToken);
        }

        if (_options.Mode == LdapMode.Bind && !verdict.IsOfServer && request.Proof is null && _binds.Next() is { Ticks: > 0 } pause)
        {
            await Task.Delay(pause, _time, cancellationToken);
        }

        if (request.Proof is VerifiedProof verified)
        {
            verdict = new BindVerdict(AuthenticationOutcome.Authenticated, $"{verified.Kind}, {account?.Dn}");
        }
        else if (_options.Mode == LdapMode.Hash)
        {
            verdict = await CompareAsync(request, account, cancellationToken);
        }

        if (account is null)
        {
            return new AuthenticationResult(AuthenticationOutcome.NoSuchUser, Detail: name is null ? "not a name" : "no entry has this name");
        }

        return verdict.Outcome == AuthenticationOutcome.Authenticated
            ? await AuthorizeAsync(parts, account, verdict, request, cancellationToken)
            : new AuthenticationResult(
                verdict.Outcome, verdict.Outcome is AuthenticationOutcome.Disabled or AuthenticationOutcome.Expired ? account.User : null, verdict.Detail)
            {
                IsSaidToAnybody = verdict.IsSaidToAnybody,
                IsListed = true,
            };
    }

    // Finds a user without checking a password. This happens when another provider has already verified the user's token, or when an operator asks about the
    // user. An expired password is reported only to the operator. A login with a token still succeeds, because it does not use the password.
    private async Task<AuthenticationResult> AnswerVouchedAsync(LdapParts parts, AuthenticationRequest request, CancellationToken cancellationToken)
    {
        var account = LdapName.Parse(request.AuthenticationId, _options.DefaultDomain) is { } name && parts.Domains.MayBeOurs(name)
            ? await AskAsync(deadline => parts.Queries.FindUser(name, deadline), cancellationToken)
            : null;
        return account is null ? new AuthenticationResult(AuthenticationOutcome.NoSuchUser, Detail: "no entry has this name")
            : account.IsDisabled || account.IsLocked
            ? new AuthenticationResult(AuthenticationOutcome.Disabled, account.User, $"marked as disabled in {account.Dn}")
            : FindPasswordLock(account) is { } locked ? locked
            : request.IsInspection && account.IsExpired && account.AppPasswords.Count == 0
            ? new AuthenticationResult(AuthenticationOutcome.Expired, account.User, $"marked as expired in {account.Dn}")
            : new AuthenticationResult(AuthenticationOutcome.Authenticated, account.User, $"password not checked; {account.Dn}");
    }

    private static AuthenticationResult? FindPasswordLock(LdapAccount account) =>
        StoredPasswords.Parse(account.Passwords, account.AppPasswords).DisablesAccount
            ? new(AuthenticationOutcome.Disabled, account.User, $"the password of {account.Dn} is locked by a prefix like ! or *")
            : null;

    // Finds the user. If the LDAP server checks passwords (Mode bind), the password is checked here too, on the same thread. So the login waits only once for a
    // free thread.
    private (LdapAccount? Account, BindVerdict Verdict) Find(LdapParts parts, LdapName name, string? password, Deadline deadline)
    {
        var account = parts.Queries.FindUser(name, deadline);
        if (account is null || password is null || _options.Mode != LdapMode.Bind)
        {
            return (account, default);
        }

        if (parts.Wrong.Has(account, password))
        {
            return (account,
                new BindVerdict(
                    AuthenticationOutcome.WrongPassword, $"the server has refused this password of {account.Dn} before, and the entry has not changed since"));
        }

        var began = _time.GetTimestamp();
        var verdict = parts.Queries.Bind(account.Dn, password, deadline) with { IsOfServer = true };
        _binds.Learn(_time.GetElapsedTime(began));
        parts.Wrong.Learn(account, password, verdict.Outcome);
        return (account, verdict);
    }

    /// <summary>
    /// Compares the client's password with the stored passwords. A comparison is made even for an unknown or disabled account, because a quick refusal would
    /// reveal the account's state.
    /// </summary>
    private async Task<BindVerdict> CompareAsync(AuthenticationRequest request, LdapAccount? account, CancellationToken cancellationToken)
    {
        var stored = account is null
            ? new StoredPasswords([new StoredPassword(_decoys.For(request.AuthenticationId))], null)
            : StoredPasswords.Parse(account.Passwords, account.AppPasswords);
        if (stored.All.Count == 0 && !stored.HasLocked)
        {
            // The server returned no password for this entry, perhaps because the service account has no right to read it. The user's password cannot be
            // checked, so the login fails with a temporary error.
            throw new LdapFaultException(
                LdapFault.Unusable, $"{account?.Dn}: {stored.Problem ?? $"shows no password; does '{_options.BindDn}' have the right to read it?"}");
        }

        var usable = stored.All.Where(password => password.IsFor(request.Protocol)).ToList();
        if (usable.Count == 0)
        {
            // The password is compared with a decoy (another user's hash), so that the refusal takes as long as for a wrong password.
            await MatchesAsync(_decoys.For(request.AuthenticationId), request, isDecoy: true, cancellationToken);
        }

        foreach (var password in _checks.FittingFirst(usable, static one => one.Hash, request))
        {
            var matches = await MatchesAsync(password.Hash, request, isDecoy: account is null, cancellationToken);
            if (account is not null)
            {
                _decoys.Learn(account.User.Name, password.Hash);
            }

            if (matches && account is not null && password.IsLocked)
            {
                return new BindVerdict(AuthenticationOutcome.Disabled, $"{password} of {account.Dn} is locked by a prefix like ! or *");
            }

            if (matches && account is not null)
            {
                return new BindVerdict(AuthenticationOutcome.Authenticated, $"{password} of {account.Dn}", password.Label.Length > 0);
            }
        }

        // No password has matched. But if one of the stored passwords cannot be parsed, the user may have entered exactly that password. The result is then a
        // temporary fault, and not "wrong password".
        return stored.Problem is null
            ? new BindVerdict(
                AuthenticationOutcome.WrongPassword,
                usable.Count > 0 ? "no stored password matches" : stored.HasLocked
                    ? $"the password of {account?.Dn} is locked" : $"no stored password is good for {request.Protocol}")
            : throw new LdapFaultException(LdapFault.Unusable, $"{account?.Dn}: {stored.Problem}, and no other password matches");
    }

    private async Task<bool> MatchesAsync(PasswordHash hash, AuthenticationRequest request, bool isDecoy, CancellationToken stop)
    {
        try
        {
            return (isDecoy ? await _checks.CompareAfreshAsync(hash, request, stop) : await _checks.CompareAsync(hash, request, stop))
                ?? throw new LdapFaultException(LdapFault.Refused, "too many passwords are waiting to be checked");
        }
        catch (InvalidOperationException exception)
        {
            throw new LdapFaultException(LdapFault.Refused, exception.Message, exception);
        }
    }

    /// <summary>Decides whether a user may log in, after the password was accepted.</summary>
    private async Task<AuthenticationResult> AuthorizeAsync(
        LdapParts parts, LdapAccount owner, BindVerdict verdict, AuthenticationRequest request, CancellationToken cancellationToken)
    {
        if (FindPasswordLock(owner) is { } locked)
        {
            return locked;
        }

        var isDisabled = owner.IsDisabled || owner.IsLocked;
        if (isDisabled || (owner.IsExpired && !verdict.IsOfProgram))
        {
            return new AuthenticationResult(
                isDisabled ? AuthenticationOutcome.Disabled : AuthenticationOutcome.Expired, owner.User,
                $"marked as {(isDisabled ? "disabled" : "expired")} in {owner.Dn}");
        }

        var wanted = request.AuthorizationId;
        if (wanted.Length == 0 || wanted.Equals(request.AuthenticationId, StringComparison.OrdinalIgnoreCase)
            || wanted.Equals(owner.User.Name, StringComparison.OrdinalIgnoreCase))
        {
            return new AuthenticationResult(AuthenticationOutcome.Authenticated, owner.User, verdict.Detail);
        }

        var other = LdapName.Parse(wanted, _options.DefaultDomain) is { } name
            ? await AskAsync(deadline => parts.Queries.FindUser(name, deadline), cancellationToken) : null;
        if (other is not null && other.Dn == owner.Dn)
        {
            return new AuthenticationResult(AuthenticationOutcome.Authenticated, owner.User, verdict.Detail);
        }

        // The client wants to act as another user. The refusal is the same whether or not that user exists, so that nobody can find out who has an account.
        if (other is null || !owner.MayBe(other))
        {
            return new AuthenticationResult(AuthenticationOutcome.NotAuthorized, Detail: $"{owner.User.Name} may not act as the requested user");
        }

        return other.IsDisabled || other.IsLocked
            ? new AuthenticationResult(AuthenticationOutcome.Disabled, other.User, $"marked as disabled in {other.Dn}; requested by {owner.User.Name}")
            : new AuthenticationResult(AuthenticationOutcome.Authenticated, other.User, $"{verdict.Detail}, who may act as this user") { Actor = owner.User };
    }

    // Each step waits for a thread anew, so a login waits for at most one step of each large group.
    private async Task<LookupResult> LookUpAsync(LdapParts parts, LdapName name, CancellationToken cancellationToken)
    {
        var deadline = new Deadline(_time, _options.Budget);
        var steps = parts.Addresses.LookUp(name, deadline).GetEnumerator();
        while (true)
        {
            if (await AskAsync(_ => steps.MoveNext() ? steps.Current : null, deadline, cancellationToken) is { } result)
            {
                return result;
            }
        }
    }

    private Task<T> AskAsync<T>(Func<Deadline, T> ask, CancellationToken cancellationToken) =>
        AskAsync(ask, new Deadline(_time, _options.Budget), cancellationToken);

    private async Task<T> AskAsync<T>(Func<Deadline, T> ask, Deadline deadline, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var question = new LdapRequest<T>(ask, deadline);
        if (!Parts.Workers.TryAdd(question.Run))
        {
            throw new LdapFaultException(LdapFault.TimedOut, $"{_options.Waiting} requests are waiting already ({nameof(_options.Waiting)})");
        }

        try
        {
            return await question.Answer.WaitAsync(deadline.AtMost(_options.Budget), _time, cancellationToken);
        }
        catch (TimeoutException)
        {
            throw new LdapFaultException(
                LdapFault.TimedOut,
                $"no answer within {_options.Budget.TotalSeconds:0.#} s ({nameof(_options.Budget)}){(Parts.Servers.Problems is { } problems ? $"; {problems}" : "")}");
        }
        finally
        {
            question.Drop();
        }
    }

    // Returns a copy of the password, because the caller can wipe the original while an LDAP thread still needs the password.
    private static string? Password(Secret secret)
    {
        var octets = secret.Octets.Span;
        if (octets.IsEmpty || octets.Contains((byte)0))
        {
            return null;
        }

        try
        {
            return Strict.GetString(octets);
        }
        catch (DecoderFallbackException)
        {
            return null;
        }
    }
}
