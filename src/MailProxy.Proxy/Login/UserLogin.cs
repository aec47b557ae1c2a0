using MailProxy.Directory.Providers.Stores;

namespace MailProxy.Proxy.Login;

/// <summary>
/// The steps of one login, in the order in which <see cref="LoginSession"/> calls them: authenticate, find the route, connect, and log in at the store.
/// If the stores check the passwords, the last three run within the first (<see cref="LoginMode"/>).
/// </summary>
/// <param name="served">The client's connection, which only <see cref="LoginMode.Session"/> needs.</param>
/// <param name="deadline">The session's. A check has one of its own meanwhile.</param>
internal sealed class UserLogin(
    SessionContext session, LoginServices services, ServedConnection? served, SessionDeadline deadline, LoginAttempt attempt, IStoreDialogue dialogue)
    : IStoreLogin, IDisposable
{
    private static readonly TimeSpan FirstGreeting = TimeSpan.FromSeconds(3);

    // A server that closes the connection or sends an invalid answer may have just died. The proxy notices a dead server within five seconds, so the login is
    // retried for that long. If the errors last longer, the server is alive but faulty.
    private static readonly TimeSpan MayHaveDied = TimeSpan.FromSeconds(5);

    // A login follows at most this many referrals. Without a limit, a login would never end if stores referred to each other (docs/routing.md).
    private const int ReferralLimit = 2;

    private LoginMode _mode = LoginMode.Session;
    private AuthenticationResult? _answer;
    private DirectoryUser? _user;
    private RouteDecision? _routed;
    private StoreCredential? _credential;
    private MasterAccount? _refusedAccount;
    private ReturnTurn _turn;
    private ConnectAttempts? _addresses;
    private StoreConnection? _store;
    private StoreWelcome? _welcome;
    private LiveSession? _live;
    private byte _moves;
    private byte _referrals;
    private UserClaim _claim;
    private bool _storeMayStillWork;
    private long? _serverFailedAt;

    public DirectoryUser User => _user!;

    public StoreConnection Store => _store!;

    public StoreWelcome Welcome => _welcome!;

    public LiveSession Live => _live!;

    public UncheckedPassword? Unchecked { get; private set; }

    /// <summary>Null before the authentication, and if users have no limits.</summary>
    public SessionAdmission? Admission { get; private set; }

    /// <summary>For a failed login: false if the name that the client has sent may be a password.</summary>
    public bool MayLogName => attempt.Mechanism is "GSSAPI" or "EXTERNAL" || services.Directory.MayLog(attempt.AuthenticationId, _answer);

    private MailProtocol Protocol => session.Listener.Protocol!.Value;

    private bool IsPasswordUnchecked => _mode != LoginMode.Session || Unchecked is not null;

    // The store has accepted the login, but the session is not registered yet.
    private bool HasKeptConnection => _welcome is not null && _live is null;

    // POP3 servers may allow only one login in some minutes (RFC 2449 6.5), so no second one can follow a check.
    private bool MayKeepConnection => _mode == LoginMode.CheckAndKeep
        && (Protocol == MailProtocol.Pop3 || StoreLoginMethods.Of(session.Route!.Store!, services.Settings.Stores.Login) == StoreLoginMethod.Password);

    // The directory can specify a different user name for the login at the store.
    private string NameAtStore => User.Login?.Name ?? User.Name;

    /// <summary>Asks the directory to check the credentials. Also counts the session towards the user's session limit, if there is one.</summary>
    public async ValueTask<LoginStep> AuthenticateAsync()
    {
        if (attempt.Fault is { } fault)
        {
            return fault;
        }

        session.Transcript?.Name(attempt.AuthenticationId);
        var result = await services.Directory.AuthenticateAsync(DirectoryLogin.RequestOf(attempt, session, this), deadline.Token);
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
            CloseKeptConnection();
            return failure;
        }

        _user = result.User!;
        DirectoryLogin.Accept(result, attempt, session);
        Admission = SessionAdmission.IsNeeded(services) ? new(session, services) : null;
        if (Admission is not null && await Admission.CountAsync() is { } tooMany)
        {
            CloseKeptConnection();
            return tooMany;
        }

        return LoginResult.Authenticated;
    }

    async ValueTask<AuthenticationResult?> IStoreLogin.TryAsync(DirectoryUser user)
    {
        await session.Connection.ReturnHomeAsync();
        _user = user;
        if (Protocol == MailProtocol.Submission && IsForRelay())
        {
            return null;
        }

        // A timeout at the store must not cancel the token with which the directory was asked.
        var ofSession = deadline;
        using var ofCheck = new SessionDeadline(services.Deadlines, services.Settings.Limits.PreLogin, CancellationToken.None, ofSession.Token)
        {
            Outer = ofSession,
        };
        deadline = ofCheck;
        try
        {
            var failure = await CheckPasswordAsync(user, LoginMode.CheckAndKeep, ofSession.Token);

            // The session needs this very store, so a cached answer would only lead to the same failure again.
            return DirectoryVerdict.ResultOf(user, session.Route?.StoreId, failure) with { HasAnswered = true };
        }
        finally
        {
            deadline = ofSession;
            session.Enter(SessionPhase.Authenticating);
        }
    }

    /// <summary>Takes the steps from the route on, with the client's password. Returns null if the store accepts it.</summary>
    public async ValueTask<FailureReport?> CheckPasswordAsync(DirectoryUser user, LoginMode mode, CancellationToken stop)
    {
        if (services.Routing.LockOf(user.Name) is { } note)
        {
            return new(ProxyFailure.UserDisabled, $"locked: {note}", null) { Cause = FailureCause.Locked };
        }

        _user = user;
        _mode = mode;
        try
        {
            LoginStep step = LoginResult.Authenticated;
            while (!step.IsLast)
            {
                step = await NextAsync(step.Result);
            }

            return step.Failure;
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            var wasLate = services.Connector.Lateness?.WasLateSince(session.EnteredAt) == true;
            return new(ProxyFailure.StoreTimeout, "no verdict within Limits:PreLogin", null) { Store = session.Route?.StoreId, WasLate = wasLate };
        }
        catch (Exception exception) when (exception is IOException or ConnectionAbortedException)
        {
            return new(ProxyFailure.StoreUnreachable, exception.Message, null) { Store = session.Route?.StoreId };
        }
        finally
        {
            _mode = LoginMode.Session;
            if (!HasKeptConnection)
            {
                EndStoreLogin();
                _referrals = 0;
            }
        }
    }

    /// <summary>
    /// True if this node itself takes the messages of a submission session. That is the case if <c>Submission:Mode</c> is <c>relay</c>, or if the user's store
    /// has no submission service.
    /// </summary>
    public bool IsForRelay()
    {
        if (HasKeptConnection)
        {
            return false;
        }

        var route = services.Routing.Route(User, MailProtocol.Submission);
        _routed = route.Value;
        if (services.Settings.Submission.Mode == SubmissionMode.Relay)
        {
            return true;
        }

        // A password that is left to the store must wait for a route.
        return route is { IsDone: true, Value.Store: { } store } ? !store.Ports.ContainsKey(StoreService.Submission) : Unchecked is null;
    }

    /// <summary>Returns why this node must not take the user's messages itself, or null if it may.</summary>
    public FailureReport? FindRelayRefusal() => CredentialCheck.Of(_answer!, isSentToStore: false) == CheckedBy.Nobody
        ? NobodyChecks("the proxy would relay the mail itself")
        : null;

    /// <summary>Takes the step that follows. Steps are repeated when the user moves during the login, or an address fails.</summary>
    public ValueTask<LoginStep> NextAsync(LoginResult last)
    {
        switch (last)
        {
            case LoginResult.Routed or LoginResult.AddressFailed:
                session.Enter(SessionPhase.Connecting);
                return ConnectAsync();
            case LoginResult.Connected:
                session.Enter(SessionPhase.StoreLogin);
                return LogInAtStoreAsync();
            case LoginResult.Authenticated when HasKeptConnection:
                return new(RegisterKeptConnection());
            default:
                session.Enter(SessionPhase.Routing);
                return RouteAsync();
        }
    }

    // Finds the user's store, and the password or token for it. Waits while the user's logins are on hold.
    private async ValueTask<LoginStep> RouteAsync()
    {
        // If a store referred the user to another store, the referral has already set the route.
        if (_referrals == 0)
        {
            session.DirectoryHome = services.Routing.HomeOf(User, Protocol);
            if (_routed is null)
            {
                var route = await services.Routing.RouteAsync(User, Protocol, deadline.Token, WaitedForServer);
                await session.Connection.ReturnHomeAsync();
                if (!route.IsDone)
                {
                    return route.Report!;
                }

                _routed = route.Value;
            }

            (session.Route, _routed) = (_routed, null);
        }

        if (!services.Claims.Take(User.Name, session.DirectoryHome, session.Route!, out _claim))
        {
            return RouteAgain();
        }

        var credential = _mode != LoginMode.Session ? StoreCredential.ForTrial(session.Route!.Store!, attempt, services.Settings) : StoreCredential.For(
            session.Route!.Store!, User, session.Master, attempt, services.Settings, ProtocolNames.Of(Protocol), session.Number, _refusedAccount);
        if (!credential.IsDone)
        {
            return Fail(credential.Report!);
        }

        _credential = credential.Value;
        if (_mode == LoginMode.Session && CredentialCheck.Of(_answer!, IsPasswordSent()) == CheckedBy.Nobody)
        {
            return Fail(NobodyChecks($"{session.Route!.StoreId} would not get it"));
        }

        return LoginResult.Routed;
    }

    private bool IsPasswordSent() => Unchecked is not null && attempt.Proof is null && _credential!.IsPassword(attempt.Secret);

    private static FailureReport NobodyChecks(string why) =>
        new(ProxyFailure.StoreRefusedLogin, $"{CredentialCheck.NobodyChecks}, because {why}. {CredentialCheck.Advice}", null);

    // Connects to the store's best address. After AddressFailed, connects to the next one.
    private async ValueTask<LoginStep> ConnectAsync()
    {
        if (_addresses is null)
        {
            // Limits the login rate at a store that has just come back up, or at a server that takes over another server's users.
            var home = session.Route!.Store!;
            var isInTurn = home.Server is null ? !home.Health.IsCalm : session.Route.IsTakenOver(services.Time);
            _turn = isInTurn ? await services.Returning.EnterAsync(home, session.Connection, deadline) : default;
            if (_turn.IsRefused)
            {
                return Fail(services.Returning.Refusal(home));
            }

            var addresses = services.Connector.Begin(home, Protocol, User.Name, deadline);
            if (!addresses.IsDone)
            {
                return Fail(addresses.Report!);
            }

            _addresses = addresses.Value!;
            _addresses.IsUnproven = IsPasswordUnchecked && !services.Attempts.Memory.HasLoggedIn(User.Name, session.Client);
            if (!_addresses.TryTakeTurn() && await _addresses.WaitForTurnAsync(session.Connection, HasMoved) is { } busy)
            {
                return Fail(busy);
            }

            if (home.Server is not null)
            {
                _addresses.Server = new ServerLogin(services, User.Name, session.DirectoryHome, session.Route, WaitedForServer);
            }
        }

        var connected = await services.Connector.ConnectAsync(_addresses, session.Connection, services.Settings.Stores.TellClientAddress ? session : null);
        if (!connected.IsDone)
        {
            return await ServerFailedAsync(connected.Report!, services.Settings.Limits.Hold);
        }

        _store = connected.Value;
        return LoginResult.Connected;
    }

    private async ValueTask<LoginStep> LogInAtStoreAsync()
    {
        var (store, addresses) = (_store!, _addresses!);
        var (answer, hasLoggedOut) = (default(Outcome<StoreWelcome>), false);

        // If the store has several servers, the login's first attempt waits at most FirstGreeting for the greeting. By then, the proxies have noticed a frozen
        // server, and another server can serve the user.
        var isFirstAtServer = addresses.Node.Server is not null && _serverFailedAt is null;
        var greetingLimit = isFirstAtServer && addresses.GreetingLimit > FirstGreeting ? FirstGreeting : addresses.GreetingLimit;

        // After the greeting, ConnectAttempts.Greeted() replaces this time limit by Limits:StoreLogin.
        using var limit = deadline.Within(greetingLimit, session.EnteredAt);
        addresses.WatchServer(session.EnteredAt);
        try
        {
            var wire = new ProtocolConnection(store.Connection, session.Transcript?.OfStore);
            answer = await dialogue.LogInAsync(wire, LegTo(store), deadline.Token);
            if (!answer.IsDone)
            {
                answer = Outcome<StoreWelcome>.Failed(store.Blame(addresses.Node, answer.Report!));
            }
            else if (MayKeepConnection)
            {
                // The claim stays until the session is registered, so that no move overlooks this connection.
                addresses.Conclude(null);
                _welcome = answer.Value;
                return LoginResult.LoggedIn;
            }
            else if (_mode != LoginMode.Session)
            {
                addresses.Conclude(null);
                hasLoggedOut = await StoreLogout.RunAsync(wire, Protocol, services.Time);
                return LoginResult.LoggedIn;
            }
            else if (TryRegister())
            {
                addresses.Conclude(null);
                _welcome = answer.Value;
                EndStoreLogin();
                return LoginResult.LoggedIn;
            }
        }
        catch (OperationCanceledException) when (limit.HasPassed)
        {
            var reason = addresses.IsGreeted
                ? $"it did not answer the login within {(addresses.Server?.Limit ?? services.Settings.Limits.StoreLogin).TotalSeconds:0.#} s"
                : $"it did not greet within {greetingLimit.TotalSeconds:0.#} s";
            answer = Outcome<StoreWelcome>.Failed(store.Blame(addresses.Node, addresses.TimedOut(reason)));
            _serverFailedAt ??= addresses.Server is not null && addresses.IsGreeted ? session.EnteredAt : null;
        }
        finally
        {
            addresses.Server?.Ended(addresses, answer);
            if (_welcome is null)
            {
                // After a timeout, the store may still be working on the login. After a refusal, the store does nothing more for the user.
                _storeMayStillWork = addresses.IsGreeted && !hasLoggedOut && (answer.IsDone || answer.Report is null or { Failure: ProxyFailure.StoreTimeout });
                store.Connection.Abort();
                await store.DisposeAsync();
            }
        }

        if (answer.IsDone || addresses.Server?.IsServedElsewhere == true)
        {
            // The user was moved to another store or server during the login.
            return RouteAgain();
        }

        // If the store's address does not work, try the next address.
        var reach = addresses.Conclude(answer.Report!);
        if (reach == Reach.Failed && addresses.HasMore)
        {
            return LoginResult.AddressFailed;
        }

        // A store can have several servers. If the user's server sent a greeting, but then closed the connection or sent an invalid answer, it may have just
        // died. The login is then tried again for a short time (MayHaveDied), because another server may take over the user.
        if (reach == Reach.Failed || (reach == Reach.Unclear && answer.Failure != ProxyFailure.StoreTimeout))
        {
            return await ServerFailedAsync(answer.Report!, reach == Reach.Unclear ? MayHaveDied : services.Settings.Limits.Hold);
        }

        if (_credential!.Master?.MayRetry(addresses.Node, answer.Report) == true && _refusedAccount is null)
        {
            _refusedAccount = _credential.Master;
            EndStoreLogin();
            return LoginResult.UserMoved;
        }

        return answer.Failure == ProxyFailure.StoreReferred && _referrals < ReferralLimit && session.TimeToLive - _referrals > 1 && !HasMoved()
            ? FollowReferral(answer)
            : await FailUnlessRestartingAsync(answer.Report!);
    }

    /// <summary>Closes what an interrupted login has left open. After a successful login, the connection to the store stays open.</summary>
    public void Dispose()
    {
        CloseKeptConnection();
        EndStoreLogin();
        Unchecked?.Dispose();
        Admission?.GiveBack();
    }

    private LoginStep RegisterKeptConnection()
    {
        if (!TryRegister())
        {
            CloseKeptConnection();
            return RouteAgain();
        }

        EndStoreLogin();
        return LoginResult.LoggedIn;
    }

    private void CloseKeptConnection()
    {
        if (HasKeptConnection)
        {
            _welcome = null;
            _storeMayStillWork = true;
            Store.Connection.Abort();
            _ = Store.DisposeAsync().AsTask();
            EndStoreLogin();
        }
    }

    private StoreLeg LegTo(StoreConnection store) => new(
        _addresses!.Node, NameAtStore, _credential!.Method, _credential.Master, _credential.Secret, store.UpgradeWith, session.Number, session.Client,
        session.Local, session.TimeToLive - _referrals, services.Settings.HostName, _addresses)
    {
        Smtp = Protocol == MailProtocol.Submission ? new(session, services.ClientNames) : null,
        IsClientTold = _addresses.Node.ProxyHeader != StoreProxyHeader.None && services.Settings.Stores.TellClientAddress,
    };

    // Returns false if the user has moved.
    private bool TryRegister()
    {
        var live = new LiveSession(session, services, served!, deadline, _claim.Use);
        if (!services.Registry.TryEnter(live))
        {
            return false;
        }

        // The claim records that this session uses one of the store's servers. LiveSession now owns this record and will release it, so the login clears its
        // own copy.
        (_live, _claim) = (live, _claim with { Use = default });
        return true;
    }

    private LoginStep FollowReferral(Outcome<StoreWelcome> answer)
    {
        var route = services.Routing.Follow(answer.Referral, session.Route!, NameAtStore, Protocol);
        EndStoreLogin();
        if (!route.IsDone)
        {
            return route.Report!;
        }

        session.Route = route.Value;
        _referrals++;
        return LoginResult.Referred;
    }

    // The time since the user's server first failed. It counts towards Limits:Hold.
    private TimeSpan WaitedForServer => _serverFailedAt is { } since ? services.Time.GetElapsedTime(since) : TimeSpan.Zero;

    private bool HasMoved() => services.Routing.HasMoved(User.Name, session.DirectoryHome, session.Route!);

    // Some stores assign each user to one of their servers. For such a store, this method waits up to a second for another server to take over the user. The
    // login then begins again.
    private async ValueTask<LoginStep> ServerFailedAsync(FailureReport report, TimeSpan patience)
    {
        if (session.Route!.Store!.Server is null || HasMoved())
        {
            return await FailUnlessRestartingAsync(report);
        }

        _serverFailedAt ??= services.Time.GetTimestamp();

        // No other server will take the user from a full one, so there is nothing to wait for.
        if (WaitedForServer >= patience || _addresses?.IsFull == true)
        {
            return Fail(report);
        }

        EndStoreLogin();

        // If the wait for the greeting timed out, the deadline's CancellationToken may be cancelled. In that case, EndPhase creates a new token.
        deadline.EndPhase();
        await services.Routing.WaitForServerAsync(User.Name, session.DirectoryHome, session.Route!, deadline.Token);
        await session.Connection.ReturnHomeAsync();
        _referrals = 0;
        return LoginResult.UserMoved;
    }

    private async ValueTask<LoginStep> FailUnlessRestartingAsync(FailureReport report)
    {
        var store = session.Route!.Store!;
        if (!RestartWait.MayExplain(store, report, services) || HasMoved())
        {
            return Fail(report);
        }

        _addresses?.EndTurn();
        deadline.EndPhase();
        var isRestarting = await RestartWait.PauseAsync(store, services, deadline.Token);
        await session.Connection.ReturnHomeAsync();
        if (!isRestarting)
        {
            return Fail(report);
        }

        EndStoreLogin();
        _referrals = 0;
        return LoginResult.UserMoved;
    }

    // If the user has moved to another store during the login, ignore the failure at the old store, and find the new store.
    private LoginStep Fail(FailureReport report)
    {
        if (HasMoved())
        {
            return RouteAgain();
        }

        report = report with
        {
            HasProxysCredentials = _credential is { IsClients: false },
            IsUnlisted = User.IsOfStore || Unchecked is not null,
            IsUnproven = _addresses is { IsUnproven: true, IsGreeted: true },
        };
        if (!report.IsUnlisted || report.HasProxysCredentials)
        {
            report = LoginRefusal.OfAcceptedLogin(report);
        }

        report = Unchecked?.Judge(report) ?? report;
        if (_mode == LoginMode.Session)
        {
            report = DirectoryLogin.Review(report, User, _credential, services.Directory);
        }

        EndStoreLogin();
        return report;
    }

    private LoginStep RouteAgain()
    {
        EndStoreLogin();
        _referrals = 0;
        return ++_moves < UserClaims.MoveLimit
            ? LoginResult.UserMoved
            : new FailureReport(ProxyFailure.UserHeld, $"{User.Name} moved {UserClaims.MoveLimit} times while logging in", null);
    }

    // Frees what only the login needs. Keeps the connection to the store and the registered session.
    private void EndStoreLogin()
    {
        _turn.Dispose();
        _addresses?.EndTurn();
        _credential?.Dispose();
        (_turn, _credential, _addresses) = (default, null, null);
        var (claim, mayStillWork) = (_claim, _storeMayStillWork);
        (_claim, _storeMayStillWork) = (default, false);
        if (mayStillWork)
        {
            services.Claims.EndLater(claim, services.Time);
        }
        else
        {
            services.Claims.End(claim);
        }
    }
}
