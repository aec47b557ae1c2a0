namespace MailProxy.Proxy.Login;

/// <summary>One login of a session: asks the directory, has <see cref="StoreLogin"/> log in at the store, and registers the session.</summary>
internal sealed class UserLogin(
    SessionContext session, LoginServices services, ServedConnection served, SessionDeadline deadline, LoginAttempt attempt, IStoreDialogue dialogue)
    : ILoginPurpose, IDisposable
{
    private readonly SessionPasswordCheck _check = new(session, services, deadline, attempt, dialogue);
    private AuthenticationResult? _answer;
    private DirectoryUser? _user;
    private RouteDecision? _routed;
    private StoreLogin? _atStore;

    public DirectoryUser User => _user!;

    public StoreConnection Store { get; private set; } = null!;

    public StoreWelcome Welcome { get; private set; } = null!;

    public LiveSession Live { get; private set; } = null!;

    public UncheckedPassword? Unchecked { get; private set; }

    /// <summary>Null before the authentication, and if users have no limits.</summary>
    public SessionAdmission? Admission { get; private set; }

    /// <summary>For a failed login: false if the name that the client has sent may be a password.</summary>
    public bool MayLogName => attempt.Mechanism is "GSSAPI" or "EXTERNAL" || services.Directory.MayLog(attempt.AuthenticationId, _answer);

    public bool IsPasswordUnchecked => Unchecked is not null;

    /// <summary>Asks the directory to check the credentials. Also counts the session towards the user's session limit, if there is one.</summary>
    /// <returns>Null if the user may log in.</returns>
    public async ValueTask<FailureReport?> AuthenticateAsync()
    {
        if (attempt.Fault is { } fault)
        {
            return fault;
        }

        session.Transcript?.Name(attempt.AuthenticationId);
        var result = await services.Directory.AuthenticateAsync(DirectoryLogin.RequestOf(attempt, session, _check), deadline.Token);
        _answer = result;
        Unchecked = UncheckedPassword.Of(result);
        await session.Connection.ReturnHomeAsync();

        // Some mechanisms end with a message from the server. SCRAM ends with the server's signature, and OAUTHBEARER with the error for a refused token.
        var isRight = result.Outcome == AuthenticationOutcome.Authenticated;
        var message = isRight ? result.LastChallenge ?? attempt.Proof?.Answer : result.LastChallenge;
        if (message is { } last && attempt.Exchange is { } exchange && !await exchange.ConcludeAsync(last, isRight, deadline.Token) && isRight)
        {
            return new FailureReport(ProxyFailure.BadCredentials, "the client did not accept the server's last SASL message", null);
        }

        if (DirectoryVerdict.FailureOf(result) is { } failure)
        {
            _check.Dispose();
            return failure;
        }

        _user = result.User!;
        DirectoryLogin.Accept(result, attempt, session);
        Admission = SessionAdmission.IsNeeded(services) ? new(session, services) : null;
        if (Admission is not null && await Admission.CountAsync() is { } tooMany)
        {
            _check.Dispose();
            return tooMany;
        }

        return null;
    }

    /// <summary>For submission: true if this node itself takes the user's messages.</summary>
    public bool IsForRelay() => _check.Kept is null && SubmissionChoice.IsForRelay(User, services, needsStore: IsPasswordUnchecked, out _routed);

    /// <summary>Returns why this node must not take the user's messages itself, or null if it may.</summary>
    public FailureReport? FindRelayRefusal() => CredentialCheck.Of(_answer!, isSentToStore: false) == CheckedBy.Nobody
        ? NobodyChecks("the proxy would relay the mail itself")
        : null;

    /// <summary>Returns null if the store has accepted the login, and the session is registered.</summary>
    public ValueTask<FailureReport?> LogInAtStoreAsync()
    {
        if (_check.Kept is { } kept && TryRegister(kept))
        {
            return ValueTask.FromResult<FailureReport?>(null);
        }

        _check.Dispose();

        // Stores delay their refusals. A guesser who leaves when no quick answer comes must be counted too.
        _atStore = new StoreLogin(User, session, this, dialogue, services, deadline) { FirstRoute = _routed, OutlastsClient = IsPasswordUnchecked };
        return _atStore.RunAsync();
    }

    Outcome<StoreCredential> ILoginPurpose.CredentialFor(StoreNode store, MasterAccount? refused) =>
        StoreCredential.For(store, User, session.Master, attempt, services.Settings, ProtocolNames.Of(session.Protocol), session.Number, refused);

    FailureReport? ILoginPurpose.FindRefusal(StoreCredential credential)
    {
        var isPasswordSent = IsPasswordUnchecked && attempt.Proof is null && credential.IsPassword(attempt.Secret);
        return CredentialCheck.Of(_answer!, isPasswordSent) == CheckedBy.Nobody ? NobodyChecks($"{session.Route!.StoreId} would not get it") : null;
    }

    bool ILoginPurpose.TryFinish(StoreLogin login) => TryRegister(login);

    FailureReport ILoginPurpose.Review(FailureReport report, StoreCredential? sent) =>
        DirectoryLogin.Review(Unchecked?.Judge(report) ?? report, User, sent, services.Directory);

    /// <summary>Closes what an interrupted login has left open. After a successful login, the connection to the store stays open.</summary>
    public void Dispose()
    {
        _check.Dispose();
        _atStore?.Dispose();
        Unchecked?.Dispose();
        Admission?.GiveBack();
    }

    private static FailureReport NobodyChecks(string why) =>
        new(ProxyFailure.StoreRefusedLogin, $"{CredentialCheck.NobodyChecks}, because {why}. {CredentialCheck.Advice}", null);

    // Returns false if the user has moved.
    private bool TryRegister(StoreLogin login)
    {
        var live = new LiveSession(session, services, served, deadline, login.Claim.Use);
        if (!services.Registry.TryEnter(live))
        {
            return false;
        }

        Live = live;
        (Store, Welcome) = login.HandOver();
        return true;
    }
}
