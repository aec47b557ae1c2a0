namespace MailProxy.Directory.Providers.Sql;

/// <summary>
/// Finds users in a PostgreSQL, MySQL or SQLite database with the operator's queries (see docs/directory-sql.md). While the database cannot be reached,
/// logins fail with a temporary fault.
/// </summary>
public sealed class SqlUserDirectory : IDirectoryProvider
{
    private readonly ISqlDatabase _database;
    private readonly SqlQueries _queries;
    private readonly string? _defaultDomain;
    private readonly SqlHealth _health;
    private readonly BackgroundLoop _probes = new();
    private readonly string _delimiters;
    private readonly MissingMembers _missing;
    private readonly LearntDecoys _decoys = new();
    private readonly PasswordChecks _checks = new();
    private int _disposed;

    private SqlUserDirectory(ISqlDatabase database, SqlQueries queries, SqlDirectoryOptions options, string delimiters, ILogger logger, TimeProvider time)
    {
        (_database, _queries) = (database, queries);
        _defaultDomain = options.DefaultDomain.Length > 0 ? AddressName.ParseDomain(options.DefaultDomain) : null;
        _health = new SqlHealth(database.Name, ProbeAsync, logger, time);
        (_delimiters, _missing) = (delimiters, new MissingMembers(logger, time));
    }

    public string? DefaultDomain => _defaultDomain;

    public string? Unreadiness => Volatile.Read(ref _disposed) == 1 ? $"{_database.Name}: stopped" : _health.Problem;

    public string? Notice => Unreadiness is null ? _database.Notice : null;

    public DecidingFacts DecidesBy => _queries.User.Uses("client") ? DecidingFacts.ClientAddress : DecidingFacts.None;

    /// <summary>Creates the directory for PostgreSQL, but does not connect yet.</summary>
    public static SqlUserDirectory PostgreSql(
        SqlDirectoryOptions options, ILogger<SqlUserDirectory> logger, TimeProvider time, string delimiters = AddressRule.UsualDelimiters)
    {
        ArgumentNullException.ThrowIfNull(options);
        var queries = SqlQueries.Of(options, SqlDialect.PostgreSql);
        return new SqlUserDirectory(SqlServers.PostgreSql(options, queries.User, logger, time), queries, options, delimiters, logger, time);
    }

    /// <summary>Creates the directory for MySQL or MariaDB, but does not connect yet.</summary>
    public static SqlUserDirectory MySql(
        SqlDirectoryOptions options, ILogger<SqlUserDirectory> logger, TimeProvider time, string delimiters = AddressRule.UsualDelimiters)
    {
        ArgumentNullException.ThrowIfNull(options);
        var queries = SqlQueries.Of(options, SqlDialect.MySql);
        return new SqlUserDirectory(SqlServers.MySql(options, queries.User, logger, time), queries, options, delimiters, logger, time);
    }

    /// <summary>Creates the directory for SQLite, but does not open the file yet.</summary>
    public static SqlUserDirectory Sqlite(
        SqlDirectoryOptions options, ILogger<SqlUserDirectory> logger, TimeProvider time, string delimiters = AddressRule.UsualDelimiters)
    {
        ArgumentNullException.ThrowIfNull(options);
        return new SqlUserDirectory(new SqliteDatabase(options, time), SqlQueries.Of(options, SqlDialect.Sqlite), options, delimiters, logger, time);
    }

    public async ValueTask StartAsync(CancellationToken cancellationToken)
    {
        await _health.ProbeAsync(cancellationToken);
        _health.Watch(_probes);
    }

    public async ValueTask<AuthenticationResult> AuthenticateAsync(AuthenticationRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (request.IsVouched)
        {
            return await AnswerVouchedAsync(request, cancellationToken);
        }

        if (AddressName.Parse(request.AuthenticationId, _defaultDomain) is not { } name)
        {
            return await DecoyAsync(request, "not a name of the form user@domain", cancellationToken);
        }

        var (candidates, fault) = await FindAsync(name, request, isOwner: true, cancellationToken);
        if (fault is not null)
        {
            return Unavailable(fault);
        }

        if (candidates.Count == 0)
        {
            return await DecoyAsync(request, $"{_queries.User.Name} returns no user", cancellationToken);
        }

        if (request.Proof is VerifiedProof verified)
        {
            return candidates.FirstOrDefault(candidate => candidate.IsForProtocol) is { } known
                ? await JudgeAsync(known, request, verified.Kind, cancellationToken)
                : new AuthenticationResult(AuthenticationOutcome.NotAuthorized, Detail: $"{candidates[0].User.Name} has no row for {request.Protocol}");
        }

        if (_queries.User.JudgesPassword && request.Proof is not null)
        {
            return new AuthenticationResult(AuthenticationOutcome.WrongPassword, Detail: StoredKeys.CannotJudge(_queries.User.Name));
        }

        if (_queries.User.JudgesPassword)
        {
            return candidates.FirstOrDefault(candidate => candidate is { IsForProtocol: true, Verdict: true }) is { } judged
                ? await JudgeAsync(judged, request, "the database's verdict", cancellationToken)
                : new AuthenticationResult(AuthenticationOutcome.WrongPassword, Detail: "the database's verdict");
        }

        return (await CompareAsync(name, candidates, request, cancellationToken)).OfListedUser();
    }

    public async ValueTask<ChallengeResult> ChallengeAsync(ChallengeRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (_queries.User.JudgesPassword)
        {
            return StoredKeys.NotShown(_queries.User.Name);
        }

        if (AddressName.Parse(request.UserName, _defaultDomain) is not { } name)
        {
            return new ChallengeResult(ChallengeOutcome.NoSuchUser, Detail: "not a name of the form user@domain");
        }

        var (candidates, fault) = await FindAsync(name, request.Protocol, request.Client?.Address.ToString(), null, cancellationToken);
        if (fault is not null)
        {
            return new ChallengeResult(ChallengeOutcome.TemporarilyUnavailable, Detail: fault.Text);
        }

        return candidates.Count == 0
            ? new ChallengeResult(ChallengeOutcome.NoSuchUser, UserName: name.ToString(), Detail: $"{_queries.User.Name} returns no user")
            : StoredKeys.Of(
                candidates.Where(candidate => candidate.IsForProtocol).Select(candidate => candidate.Hash).OfType<PasswordHash>(), request.Scheme,
                name.ToString());
    }

    public async ValueTask<LookupResult> LookUpAsync(string address, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(address);
        if (AddressName.Parse(address, _defaultDomain) is not { } name)
        {
            // Without an @, the address has no domain, so "not our domain" would be the wrong answer.
            return new LookupResult(
                address.Contains('@', StringComparison.Ordinal) ? LookupOutcome.NotOurDomain : LookupOutcome.NoSuchUser, [], "not an address");
        }

        return await new SqlAddresses(_queries, new(_database, AskAsync), _delimiters, _missing).LookUpAsync(name, cancellationToken);
    }

    // The faults of a list say nothing about logins, so they are not reported to SqlHealth.
    public async Task<UserListing> ListUsersAsync(CancellationToken cancellationToken) => _queries.List is { } query
        ? await SqlUserList.ReadAsync(_database, query, cancellationToken)
        : UserListing.Failed("Sql:UserQuery is set, and Sql:ListQuery is not");

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) == 1)
        {
            return;
        }

        await _probes.DisposeAsync();
        await _database.DisposeAsync();
        await _checks.DisposeAsync();
    }

    private static AuthenticationResult Locked(SqlCandidate candidate) =>
        new(AuthenticationOutcome.Disabled, candidate.User, $"the password of {candidate.User.Name} is locked by a prefix like ! or *");

    private static AuthenticationResult Unavailable(string detail) => new(AuthenticationOutcome.TemporarilyUnavailable, Detail: detail);

    private static AuthenticationResult Unavailable(SqlFault fault) => Unavailable(fault.Text) with { HasAnswered = fault.HasAnswered };

    // Finds a user without checking a password. This is for users whose token another provider has already verified, and for operators who ask about a user.
    // An expired password is reported only to operators, because a login with a token does not use the password.
    private async ValueTask<AuthenticationResult> AnswerVouchedAsync(AuthenticationRequest request, CancellationToken cancellationToken)
    {
        if (AddressName.Parse(request.AuthenticationId, _defaultDomain) is not { } name)
        {
            return new AuthenticationResult(AuthenticationOutcome.NoSuchUser, Detail: "not a name of the form user@domain");
        }

        var (candidates, fault) = await FindAsync(name, request, isOwner: false, cancellationToken);
        return fault is not null ? Unavailable(fault)
            : candidates.Count == 0 ? new AuthenticationResult(AuthenticationOutcome.NoSuchUser, Detail: $"{_queries.User.Name} returns no user")
            : new AuthenticationResult(
                candidates[0].IsDisabled || candidates[0].IsAccountLocked ? AuthenticationOutcome.Disabled
                    : request.IsInspection && candidates.All(candidate => candidate.IsExpired) ? AuthenticationOutcome.Expired
                    : AuthenticationOutcome.Authenticated,
                candidates[0].User,
                "password not checked");
    }

    private async ValueTask<(IReadOnlyList<SqlCandidate> Candidates, SqlFault? Fault)> FindAsync(
        AddressName name, AuthenticationRequest request, bool isOwner, CancellationToken cancellationToken)
    {
        // The password becomes a string only if the query needs it, because a string cannot be cleared from memory.
        var password = isOwner && request.Proof is null && _queries.User.JudgesPassword ? Encoding.UTF8.GetString(request.Secret.Octets.Span) : null;
        if (password?.Contains('\0', StringComparison.Ordinal) == true)
        {
            // A password with a NUL is always wrong: RFC 4616 2 forbids NUL, and PostgreSQL does not support it.
            return ([], null);
        }

        return await FindAsync(name, request.Protocol, request.Client?.Address.ToString(), password, cancellationToken);
    }

    // Finds the rows of a user. If a user with an international domain is not found, the query is repeated with the domain in Unicode.
    private async ValueTask<(IReadOnlyList<SqlCandidate> Candidates, SqlFault? Fault)> FindAsync(
        AddressName name, string protocol, string? client, string? password, CancellationToken cancellationToken)
    {
        var answer =
            await AskAsync(_queries.User, new SqlArguments(name.ToString(), name.Local, name.Domain, protocol, client, password), cancellationToken);
        if (answer.Rows is { Values.Count: 0 } && name.InLetters is { } letters)
        {
            answer = await AskAsync(
                _queries.User, new SqlArguments(letters.ToString(), letters.Local, letters.Domain, protocol, client, password), cancellationToken);
        }

        return answer.Rows is { } rows ? SqlAnswers.Candidates(_queries.User, rows, protocol) : ([], answer.Fault);
    }

    private async ValueTask<AuthenticationResult> CompareAsync(
        AddressName name, IReadOnlyList<SqlCandidate> candidates, AuthenticationRequest request, CancellationToken cancellationToken)
    {
        var hasCompared = false;
        var ordered = _checks.FittingFirst(candidates, static one => one.Hash, request);
        foreach (var candidate in ordered.Where(candidate => candidate is { IsForProtocol: true, Hash: not null }))
        {
            hasCompared = true;
            _decoys.Learn(name.ToString(), candidate.Hash!);
            var (matches, trouble) = await MatchesAsync(candidate.Hash!, request, isDecoy: false, cancellationToken);
            if (trouble is not null)
            {
                return Unavailable(trouble);
            }

            if (matches)
            {
                if (candidate.IsLocked)
                {
                    return Locked(candidate);
                }

                var label = candidate.Label.Length > 0 ? $", application password '{candidate.Label}'" : "";
                return await JudgeAsync(candidate, request, $"{{{candidate.Hash!.Scheme}}}{label}", cancellationToken);
            }
        }

        if (candidates.FirstOrDefault(candidate => candidate is { IsForProtocol: true, Problem: not null }) is { } unreadable)
        {
            // No password has matched, but one stored password cannot be parsed. The user may have entered exactly that password. So the result is a temporary
            // fault, and not "wrong password".
            return Unavailable($"the stored password of {unreadable.User.Name} {unreadable.Problem}") with { HasAnswered = true };
        }

        if (!hasCompared)
        {
            var decoy = await DecoyAsync(request, "", cancellationToken);
            return decoy.Outcome == AuthenticationOutcome.TemporarilyUnavailable
                ? decoy
                : new AuthenticationResult(AuthenticationOutcome.WrongPassword, Detail: $"{candidates[0].User.Name} has no password for {request.Protocol}");
        }

        return new AuthenticationResult(AuthenticationOutcome.WrongPassword, Detail: $"none of {candidates.Count} password(s) matches");
    }

    /// <summary>
    /// Refuses an unknown user. The password is first compared with another user's hash, so that the refusal takes as long as for a wrong password. If the
    /// operator's query checks passwords, no hash is compared.
    /// </summary>
    private async ValueTask<AuthenticationResult> DecoyAsync(AuthenticationRequest request, string detail, CancellationToken cancellationToken)
    {
        if (!_queries.User.JudgesPassword && request.Proof is not { IsVerified: true })
        {
            var (_, trouble) = await MatchesAsync(_decoys.For(request.AuthenticationId), request, isDecoy: true, cancellationToken);
            if (trouble is not null)
            {
                return Unavailable(trouble);
            }
        }

        return new AuthenticationResult(AuthenticationOutcome.NoSuchUser, Detail: detail);
    }

    private async ValueTask<(bool Matches, string? Trouble)> MatchesAsync(
        PasswordHash hash, AuthenticationRequest request, bool isDecoy, CancellationToken stop)
    {
        try
        {
            var matches = isDecoy ? await _checks.CompareAfreshAsync(hash, request, stop) : await _checks.CompareAsync(hash, request, stop);
            return (matches == true, matches is null ? "too many passwords are waiting to be checked" : null);
        }
        catch (InvalidOperationException exception)
        {
            return (false, exception.Message);
        }
    }

    /// <summary>Decides whether a user may log in, after the password was accepted.</summary>
    private async ValueTask<AuthenticationResult> JudgeAsync(SqlCandidate owner, AuthenticationRequest request, string how, CancellationToken cancellationToken)
    {
        if (owner.IsAccountLocked)
        {
            return Locked(owner);
        }

        if (owner.IsDisabled || owner.IsExpired)
        {
            return owner.IsDisabled
                ? new AuthenticationResult(AuthenticationOutcome.Disabled, owner.User, $"marked as disabled in the database; {how}")
                : new AuthenticationResult(AuthenticationOutcome.Expired, owner.User, $"marked as expired in the database; {how}");
        }

        var wanted = request.AuthorizationId.Length == 0 ? null : AddressName.Parse(request.AuthorizationId, _defaultDomain);
        var isSame = request.AuthorizationId.Length == 0
            || request.AuthorizationId.Equals(request.AuthenticationId, StringComparison.OrdinalIgnoreCase)
            || (wanted is not null && wanted == AddressName.Parse(owner.User.Name, null));
        if (isSame)
        {
            return new AuthenticationResult(AuthenticationOutcome.Authenticated, owner.User, how);
        }

        // The name is an alias of the user, or the client wants to act as another user. The refusal is the same whether or not that user exists, so that
        // nobody can find out who has an account.
        var refused = new AuthenticationResult(AuthenticationOutcome.NotAuthorized, Detail: $"{owner.User.Name} may not act as the requested user");
        if (wanted is null)
        {
            return refused;
        }

        var (others, fault) = await FindAsync(wanted, request, isOwner: false, cancellationToken);
        if (others is [var first, ..] && first.User.Name == owner.User.Name)
        {
            return new AuthenticationResult(AuthenticationOutcome.Authenticated, owner.User, how);
        }

        if (!owner.MayBe(wanted.ToString()) && fault is null or { HasAnswered: true })
        {
            return refused;
        }

        if (fault is not null)
        {
            return Unavailable(fault);
        }

        if (others.Count == 0 || AddressName.Parse(others[0].User.Name, null) is not { } other || !owner.MayBe(other.ToString()))
        {
            return refused;
        }

        return others[0].IsDisabled
            ? new AuthenticationResult(AuthenticationOutcome.Disabled, others[0].User, $"marked as disabled in the database; requested by {owner.User.Name}")
            : new AuthenticationResult(
                AuthenticationOutcome.Authenticated, others[0].User, $"{how} of {owner.User.Name}, who may act as this user")
            { Actor = owner.User };
    }

    private async Task<SqlAnswer> AskAsync(SqlQuery query, SqlArguments arguments, CancellationToken cancellationToken)
    {
        if (Volatile.Read(ref _disposed) == 1)
        {
            return SqlAnswer.Of(new SqlFault($"{_database.Name}: stopped"));
        }

        var answer = await _database.AskAsync(query, arguments, cancellationToken);
        _health.Report(answer.Fault);
        return answer;
    }

    /// <summary>
    /// Runs the UserQuery, the AddressQuery and the DomainQuery with a made-up name. This reveals errors in the connection, the permissions, the tables and the
    /// columns.
    /// </summary>
    private async Task<SqlFault?> ProbeAsync(CancellationToken cancellationToken)
    {
        foreach (var (query, kind) in new[] { (_queries.User, SqlQueryKind.User), (_queries.Address, SqlQueryKind.Address),
            (_queries.Domain, SqlQueryKind.Domain) })
        {
            var answer = await _database.AskAsync(query, SqlArguments.Probe, cancellationToken);
            if ((answer.Fault ?? SqlAnswers.CheckColumns(query, kind, answer.Rows!)) is { } fault)
            {
                return fault;
            }
        }

        return null;
    }
}
