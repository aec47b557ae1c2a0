namespace MailProxy.Proxy.Login;

/// <summary>
/// Goes from a user to a connection that is logged in at the user's store: finds the route, connects, and logs in. It obeys holds, places, queues and
/// referrals. The caller then takes the connection, logs out, or closes it. Until then, the user's claim keeps a move from overlooking the connection.
/// </summary>
internal sealed class StoreLogin(
    DirectoryUser user, IStoreClient client, ILoginPurpose purpose, IStoreDialogue dialogue, LoginServices services, SessionDeadline deadline) : IDisposable
{
    private static readonly TimeSpan FirstGreeting = TimeSpan.FromSeconds(3);

    // A server that closes the connection or sends an invalid answer may have just died. The proxy notices a dead server within five seconds, so the login is
    // retried for that long. If the errors last longer, the server is alive but faulty.
    private static readonly TimeSpan MayHaveDied = TimeSpan.FromSeconds(5);

    // A login follows at most this many referrals. Without a limit, a login would never end if stores referred to each other (docs/routing.md).
    private const int ReferralLimit = 2;

    private RouteDecision? _routed;
    private StoreCredential? _credential;
    private MasterAccount? _refusedAccount;
    private ReturnTurn _turn;
    private ConnectAttempts? _addresses;
    private StoreConnection? _store;
    private ProtocolConnection? _wire;
    private StoreWelcome? _welcome;
    private byte _moves;
    private byte _referrals;
    private UserClaim _claim;
    private bool _storeMayStillWork;
    private long? _serverFailedAt;

    // What a login has reached. It goes back when the user moves, a store refers to another, or an address fails.
    private enum Stage
    {
        Unrouted,
        Routed,
        Admitted,
        Connected,
        LoggedIn,
        Failed,
    }

    /// <summary>The route to try first, if the caller has decided something by it.</summary>
    public RouteDecision? FirstRoute { init => _routed = value; }

    /// <summary>True if the login at the store goes on when the client has left.</summary>
    public bool OutlastsClient { get; init; }

    public UserClaim Claim => _claim;

    // The directory can specify a different user name for the login at the store.
    private string NameAtStore => user.Login?.Name ?? user.Name;

    /// <summary>Returns null if the store has accepted the login.</summary>
    public async ValueTask<FailureReport?> RunAsync()
    {
        // A method that waits for the network costs a login about a thousand instructions, so connecting has none of its own.
        Step step = Stage.Unrouted;
        while (step.Stage is not (Stage.LoggedIn or Stage.Failed))
        {
            switch (step.Stage)
            {
                case Stage.Unrouted:
                    client.Enter(SessionPhase.Routing);
                    step = await RouteAsync();
                    break;
                case Stage.Routed:
                    client.Enter(SessionPhase.Connecting);
                    step = _addresses is null ? await TakeTurnAsync() : Stage.Admitted;
                    break;
                case Stage.Admitted:
                    var connected = await services.Connector.ConnectAsync(_addresses!, client, services.Settings.Stores.TellClientAddress);
                    _store = connected.Value;
                    step = connected.IsDone ? Stage.Connected : await ServerFailedAsync(connected.Report!, services.Settings.Limits.Hold);
                    break;
                case Stage.Connected:
                    client.Enter(SessionPhase.StoreLogin);
                    deadline.OutlastsClient = OutlastsClient;
                    step = await LogInAtStoreAsync();
                    deadline.OutlastsClient = false;
                    break;
            }

            if (step.Stage == Stage.LoggedIn && !purpose.TryFinish(this))
            {
                Dispose();
                step = RouteAgain();
            }
        }

        return step.Failure;
    }

    /// <summary>The caller now owns the connection, and the claim's record that a server is in use.</summary>
    public (StoreConnection Store, StoreWelcome Welcome) HandOver()
    {
        var welcome = _welcome!;
        (_welcome, _claim) = (null, _claim with { Use = default });
        EndAttempt();
        return (_store!, welcome);
    }

    public async ValueTask LogOutAsync()
    {
        _storeMayStillWork = !await StoreLogout.RunAsync(_wire!, client.Protocol, services.Time);
        _welcome = null;
        _store!.Connection.Abort();
        await _store.DisposeAsync();
        EndAttempt();
    }

    /// <summary>Closes all that was not handed over.</summary>
    public void Dispose()
    {
        if (_welcome is not null)
        {
            (_welcome, _storeMayStillWork) = (null, true);
            _store!.Connection.Abort();
            _ = _store.DisposeAsync().AsTask();
        }

        EndAttempt();
    }

    // Finds the user's store, and the password or token for it. Waits while the user's logins are on hold.
    private async ValueTask<Step> RouteAsync()
    {
        // If a store referred the user to another store, the referral has already set the route.
        if (_referrals == 0)
        {
            client.DirectoryHome = services.Routing.HomeOf(user, client.Protocol);
            if (_routed is null)
            {
                var route = await services.Routing.RouteAsync(user, client.Protocol, deadline.Token, WaitedForServer);
                await client.ReturnHomeAsync();
                if (!route.IsDone)
                {
                    return route.Report!;
                }

                _routed = route.Value;
            }

            (client.Route, _routed) = (_routed, null);
        }

        if (!services.Claims.Take(user.Name, client.DirectoryHome, client.Route!, out _claim))
        {
            return RouteAgain();
        }

        var credential = purpose.CredentialFor(client.Route!.Store!, _refusedAccount);
        if (!credential.IsDone)
        {
            return Fail(credential.Report!);
        }

        _credential = credential.Value;
        return purpose.FindRefusal(_credential!) is { } refusal ? Fail(refusal) : Stage.Routed;
    }

    // Lists the store's addresses, and waits until the store has room for another login.
    private async ValueTask<Step> TakeTurnAsync()
    {
        // Limits the login rate at a store that has just come back up, or at a server that takes over another server's users.
        var home = client.Route!.Store!;
        var isInTurn = home.Server is null ? !home.Health.IsCalm : client.Route.IsTakenOver(services.Time);
        _turn = isInTurn ? await services.Returning.EnterAsync(home, client, deadline) : default;
        if (_turn.IsRefused)
        {
            return Fail(services.Returning.Refusal(home));
        }

        var addresses = services.Connector.Begin(home, client.Protocol, user.Name, deadline);
        if (!addresses.IsDone)
        {
            return Fail(addresses.Report!);
        }

        _addresses = addresses.Value!;
        _addresses.IsUnproven = purpose.IsPasswordUnchecked && !services.Attempts.Memory.HasLoggedIn(user.Name, client.Client);
        if (!_addresses.TryTakeTurn() && await _addresses.WaitForTurnAsync(client, HasMoved) is { } busy)
        {
            return Fail(busy);
        }

        if (home.Server is not null)
        {
            _addresses.Server = new ServerLogin(services, user.Name, client.DirectoryHome, client.Route, WaitedForServer);
        }

        return Stage.Admitted;
    }

    private async ValueTask<Step> LogInAtStoreAsync()
    {
        var (store, addresses) = (_store!, _addresses!);
        var answer = default(Outcome<StoreWelcome>);

        // If the store has several servers, the login's first attempt waits at most FirstGreeting for the greeting. By then, the proxies have noticed a frozen
        // server, and another server can serve the user.
        var isFirstAtServer = addresses.Node.Server is not null && _serverFailedAt is null;
        var greetingLimit = isFirstAtServer && addresses.GreetingLimit > FirstGreeting ? FirstGreeting : addresses.GreetingLimit;

        // After the greeting, ConnectAttempts.Greeted() replaces this time limit by Limits:StoreLogin.
        using var limit = deadline.Within(greetingLimit, client.EnteredAt);
        addresses.WatchServer(client.EnteredAt);
        try
        {
            var wire = new ProtocolConnection(store.Connection, client.Transcript?.OfStore);
            answer = await dialogue.LogInAsync(wire, LegTo(store), deadline.Token);
            if (!answer.IsDone)
            {
                answer = Outcome<StoreWelcome>.Failed(store.Blame(addresses.Node, answer.Report!));
            }
            else
            {
                addresses.Conclude(null);
                (_wire, _welcome) = (wire, answer.Value);
                return Stage.LoggedIn;
            }
        }
        catch (OperationCanceledException) when (limit.HasPassed)
        {
            var reason = addresses.IsGreeted
                ? $"it did not answer the login within {(addresses.Server?.Limit ?? services.Settings.Limits.StoreLogin).TotalSeconds:0.#} s"
                : $"it did not greet within {greetingLimit.TotalSeconds:0.#} s";
            answer = Outcome<StoreWelcome>.Failed(store.Blame(addresses.Node, addresses.TimedOut(reason)));
            _serverFailedAt ??= addresses.Server is not null && addresses.IsGreeted ? client.EnteredAt : null;
        }
        finally
        {
            addresses.Server?.Ended(addresses, answer);
            if (_welcome is null)
            {
                // After a timeout, the store may still be working on the login. After a refusal, the store does nothing more for the user.
                _storeMayStillWork = addresses.IsGreeted && answer.Report is null or { Failure: ProxyFailure.StoreTimeout };
                store.Connection.Abort();
                await store.DisposeAsync();
            }
        }

        if (addresses.Server?.IsServedElsewhere == true)
        {
            // The user was moved to another server during the login.
            return RouteAgain();
        }

        // If the store's address does not work, try the next address.
        var reach = addresses.Conclude(answer.Report!);
        if (reach == Reach.Failed && addresses.HasMore)
        {
            return Stage.Routed;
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
            EndAttempt();
            return Stage.Unrouted;
        }

        return answer.Failure == ProxyFailure.StoreReferred && _referrals < ReferralLimit && client.TimeToLive - _referrals > 1 && !HasMoved()
            ? FollowReferral(answer)
            : await FailUnlessRestartingAsync(answer.Report!);
    }

    private StoreLeg LegTo(StoreConnection store) => new(
        _addresses!.Node, NameAtStore, _credential!.Method, _credential.Master, _credential.Secret, store.UpgradeWith, client.Number, client.Client,
        client.Local, client.TimeToLive - _referrals, services.Settings.HostName, _addresses)
    {
        Smtp = client.Protocol == MailProtocol.Submission ? new(client, services.ClientNames) : null,
        IsClientTold = _addresses.Node.ProxyHeader != StoreProxyHeader.None && services.Settings.Stores.TellClientAddress,
    };

    private Step FollowReferral(Outcome<StoreWelcome> answer)
    {
        var route = services.Routing.Follow(answer.Referral, client.Route!, NameAtStore, client.Protocol);
        EndAttempt();
        if (!route.IsDone)
        {
            return route.Report!;
        }

        client.Route = route.Value;
        _referrals++;
        return Stage.Unrouted;
    }

    // The time since the user's server first failed. It counts towards Limits:Hold.
    private TimeSpan WaitedForServer => _serverFailedAt is { } since ? services.Time.GetElapsedTime(since) : TimeSpan.Zero;

    private bool HasMoved() => services.Routing.HasMoved(user.Name, client.DirectoryHome, client.Route!);

    // Some stores assign each user to one of their servers. For such a store, this method waits up to a second for another server to take over the user. The
    // login then begins again.
    private async ValueTask<Step> ServerFailedAsync(FailureReport report, TimeSpan patience)
    {
        if (client.Route!.Store!.Server is null || HasMoved())
        {
            return await FailUnlessRestartingAsync(report);
        }

        _serverFailedAt ??= services.Time.GetTimestamp();

        // No other server will take the user from a full one, so there is nothing to wait for.
        if (WaitedForServer >= patience || _addresses?.IsFull == true)
        {
            return Fail(report);
        }

        EndAttempt();

        // If the wait for the greeting timed out, the deadline's CancellationToken may be cancelled. In that case, EndPhase creates a new token.
        deadline.EndPhase();
        await services.Routing.WaitForServerAsync(user.Name, client.DirectoryHome, client.Route!, deadline.Token);
        await client.ReturnHomeAsync();
        _referrals = 0;
        return Stage.Unrouted;
    }

    private async ValueTask<Step> FailUnlessRestartingAsync(FailureReport report)
    {
        var store = client.Route!.Store!;
        if (!RestartWait.MayExplain(store, report, services) || HasMoved())
        {
            return Fail(report);
        }

        _addresses?.EndTurn();
        deadline.EndPhase();
        var isRestarting = await RestartWait.PauseAsync(store, services, deadline.Token);
        await client.ReturnHomeAsync();
        if (!isRestarting)
        {
            return Fail(report);
        }

        EndAttempt();
        _referrals = 0;
        return Stage.Unrouted;
    }

    // If the user has moved to another store during the login, ignore the failure at the old store, and find the new store.
    private Step Fail(FailureReport report)
    {
        if (HasMoved())
        {
            return RouteAgain();
        }

        report = report with
        {
            HasProxysCredentials = _credential is { IsClients: false },
            IsUnlisted = user.IsOfStore || purpose.IsPasswordUnchecked,
            IsUnproven = _addresses is { IsUnproven: true, IsGreeted: true },
        };
        if (!report.IsUnlisted || report.HasProxysCredentials)
        {
            report = LoginRefusal.OfAcceptedLogin(report);
        }

        report = purpose.Review(report, _credential);
        EndAttempt();
        return report;
    }

    private Step RouteAgain()
    {
        EndAttempt();
        _referrals = 0;
        return ++_moves < UserClaims.MoveLimit
            ? Stage.Unrouted
            : new FailureReport(ProxyFailure.UserHeld, $"{user.Name} moved {UserClaims.MoveLimit} times while logging in", null);
    }

    // Frees what only the login needs, and leaves the connection alone.
    private void EndAttempt()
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

    private readonly record struct Step(Stage Stage, FailureReport? Failure)
    {
        public static implicit operator Step(Stage stage) => new(stage, null);

        public static implicit operator Step(FailureReport failure) => new(Stage.Failed, failure);
    }
}
