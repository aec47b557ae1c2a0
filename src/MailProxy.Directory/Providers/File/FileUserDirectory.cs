namespace MailProxy.Directory.Providers.File;

/// <summary>
/// Finds users in a JSON file. docs/directory-file.md describes the format. The file is read again when it changes. If a new version has errors, the previous
/// version stays in use. The log and <see cref="Notice"/> show the errors of a new version.
/// </summary>
public sealed class FileUserDirectory : IDirectoryProvider
{
    /// <summary>The pause between two checks of the time stamp. It is short, because a script may log in right after <c>user add</c>.</summary>
    internal static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly CurrentFile _current;
    private readonly ITimer _timer;
    private readonly PasswordChecks _checks = new();
    private bool _isPolling;
    private int _disposed;

    public FileUserDirectory(
        FileDirectoryOptions options, ILogger<FileUserDirectory> logger, TimeProvider time, string delimiters = AddressRule.UsualDelimiters)
    {
        ArgumentNullException.ThrowIfNull(options);
        var path = Path.GetFullPath(options.Path);
        _current = new CurrentFile(path, options.DefaultDomain, delimiters, options.TakeRead(), logger, time);
        _timer = time.CreateTimer(_ => Poll(path, logger), null, Timeout.InfiniteTimeSpan, PollInterval);
    }

    public string? DefaultDomain => _current.Table?.DefaultDomain;

    public string? Unreadiness => _current.Table is null ? _current.Problem : null;

    public string? Notice => _current.Table is null ? null : _current.Problem;

    public DecidingFacts DecidesBy => DecidingFacts.None;

    public long Version => _current.Version;

    public async ValueTask StartAsync(CancellationToken cancellationToken)
    {
        await Task.Run(_current.Check, cancellationToken);
        _timer.Change(PollInterval, PollInterval);
    }

    public async ValueTask<AuthenticationResult> AuthenticateAsync(AuthenticationRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (_current.Table is not { } table)
        {
            return new AuthenticationResult(AuthenticationOutcome.TemporarilyUnavailable, Detail: _current.Problem ?? "");
        }

        if (request.IsVouched)
        {
            return table.FindLogin(request.AuthenticationId) is { } known
                ? Vouch(table, known, request.IsInspection)
                : new AuthenticationResult(AuthenticationOutcome.NoSuchUser, Detail: "not in the file");
        }

        var record = table.FindLogin(request.AuthenticationId);
        request.Trace?.Invoke(record is { } traced
            ? $"the file has {traced}, password {string.Join("; ", traced.Passwords.AsEnumerable())}, home {traced.User.Home ?? "-"}"
            : "the file has no such user");
        try
        {
            return record is not { } found
                ? await DecoyAsync(table, request, AuthenticationOutcome.NoSuchUser, "not in the file", cancellationToken)
                : request.Proof is VerifiedProof verified
                ? Judge(table, found, request.AuthorizationId, verified.Kind, isExpired: found.Passwords is [{ Label: "", IsExpired: true }, ..])
                : (await CompareAsync(table, found, request, cancellationToken)).OfListedUser();
        }
        catch (InvalidOperationException exception)
        {
            return new AuthenticationResult(AuthenticationOutcome.TemporarilyUnavailable, record?.User, exception.Message);
        }
    }

    public ValueTask<ChallengeResult> ChallengeAsync(ChallengeRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (_current.Table is not { } table)
        {
            return ValueTask.FromResult(new ChallengeResult(ChallengeOutcome.TemporarilyUnavailable, Detail: _current.Problem ?? ""));
        }

        var name = AddressName.Parse(request.UserName, table.DefaultDomain)?.ToString();
        return ValueTask.FromResult(table.FindLogin(request.UserName) is { } record
            ? StoredKeys.Of(record.Passwords, request, name)
            : new ChallengeResult(ChallengeOutcome.NoSuchUser, UserName: name, Detail: "not in the file"));
    }

    public ValueTask<LookupResult> LookUpAsync(string address, CancellationToken cancellationToken) =>
        ValueTask.FromResult(_current.Table?.LookUp(address)
            ?? new LookupResult(LookupOutcome.TemporarilyUnavailable, [], _current.Problem ?? ""));

    public bool HasDomainOf(string name) => _current.Table?.LookUp(name) is { Outcome: not LookupOutcome.NotOurDomain };

    public Task<UserListing> ListDomainsAsync(CancellationToken cancellationToken) =>
        Task.FromResult(_current.Table is { } table ? UserListing.Of(table.Domains) : UserListing.Failed(_current.Problem ?? ""));

    public IEnumerable<string>? ListUsers() =>
        _current.Table is { } table ? Enumerable.Range(0, table.UserCount).Select(user => table.UserOf(user).Name) : null;

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) == 1)
        {
            return;
        }

        await _timer.DisposeAsync();
        await _checks.DisposeAsync();
    }

    private void Poll(string path, ILogger logger)
    {
        // Reading a large file takes longer than the interval.
        if (Interlocked.Exchange(ref _isPolling, true))
        {
            return;
        }

        try
        {
            _current.Check();
        }
        catch (Exception exception)
        {
            // An exception on a timer's thread would end the process.
            FileDirectoryLog.CheckFailed(logger, exception, path);
        }

        _timer.Change(PollInterval, PollInterval);
        Volatile.Write(ref _isPolling, false);
    }

    // The password is always compared first, because a quick answer could reveal that an account is unknown or disabled.
    private async ValueTask<AuthenticationResult> CompareAsync(
        UserTable table, UserRecord record, AuthenticationRequest request, CancellationToken cancellationToken)
    {
        var hasCompared = false;
        var passwords = record.Passwords;
        foreach (var password in _checks.FittingFirst(passwords, static one => one.Hash, request))
        {
            if (!password.IsFor(request.Protocol))
            {
                continue;
            }

            hasCompared = true;
            if (await _checks.CompareAsync(password.Hash, request, cancellationToken) is not { } matches)
            {
                return TooMany;
            }

            if (matches && password.IsLocked)
            {
                return Locked(record);
            }

            if (matches)
            {
                return Judge(table, record, request.AuthorizationId, password.ToString(), password.IsExpired);
            }
        }

        return hasCompared
            ? new AuthenticationResult(
                AuthenticationOutcome.WrongPassword,
                Detail: passwords.Length == 1
                    ? $"{passwords[0]} does not match{(request.Proof is null ? "" : $"; {request.Mechanism}")}"
                    : $"none of {passwords.Length} passwords matches for {request.Protocol}")
            : await DecoyAsync(table, request, AuthenticationOutcome.WrongPassword, $"{record} has no password for {request.Protocol}", cancellationToken);
    }

    private async ValueTask<AuthenticationResult> DecoyAsync(
        UserTable table, AuthenticationRequest request, AuthenticationOutcome outcome, string detail, CancellationToken cancellationToken) =>
        request.Proof is not { IsVerified: true } && await _checks.CompareAfreshAsync(table.Decoy(request.AuthenticationId), request, cancellationToken) is null
            ? TooMany
            : new AuthenticationResult(outcome, Detail: detail);

    private static AuthenticationResult Vouch(UserTable table, UserRecord known, bool isInspection) =>
        Judge(table, known, "", "password not checked", isInspection && known.Passwords is [{ Label: "", IsExpired: true }]);

    private static AuthenticationResult Locked(UserRecord record) =>
        new(AuthenticationOutcome.Disabled, record.User, $"the password of {record.User.Name} is locked by a prefix like ! or *");

    private static AuthenticationResult TooMany => new(AuthenticationOutcome.TemporarilyUnavailable, Detail: "too many passwords are waiting to be checked");

    /// <summary>Decides whether a user may log in, after the user's password or certificate was accepted.</summary>
    private static AuthenticationResult Judge(UserTable table, UserRecord owner, string authorizationId, string how, bool isExpired)
    {
        if (owner.IsLocked)
        {
            return Locked(owner);
        }

        if (owner.IsDisabled || isExpired)
        {
            return owner.IsDisabled
                ? new AuthenticationResult(AuthenticationOutcome.Disabled, owner.User, $"marked as disabled in the file; {how}")
                : new AuthenticationResult(AuthenticationOutcome.Expired, owner.User, $"marked as expired in the file; {how}");
        }

        if (authorizationId.Length == 0 || (table.FindLogin(authorizationId) is { } same && same.Equals(owner)))
        {
            return new AuthenticationResult(AuthenticationOutcome.Authenticated, owner.User, how);
        }

        // The answer is the same whether or not the requested user exists, so that nobody can find out who has an account.
        if (table.FindLogin(authorizationId) is not { } other || !owner.MayActAs(other))
        {
            return new AuthenticationResult(AuthenticationOutcome.NotAuthorized, Detail: $"{owner} may not act as the requested user");
        }

        return other.IsDisabled
            ? new AuthenticationResult(AuthenticationOutcome.Disabled, other.User, $"marked as disabled in the file; requested by {owner}")
            : new AuthenticationResult(AuthenticationOutcome.Authenticated, other.User, $"{how} of {owner}, who may act as this user") { Actor = owner.User };
    }
}
