namespace MailProxy.Proxy.Login;

/// <summary>
/// Runs a session of IMAP, POP3, submission or ManageSieve from the greeting until the user is logged in. <see cref="UserLogin"/> has the steps of the login.
/// </summary>
/// <param name="relay">
/// Accepts a user's submitted messages on this node. This relay is used if the user's store has no submission service, or if <c>Submission:Mode</c> is
/// <c>relay</c>.
/// Null in protocols other than submission.
/// </param>
internal sealed class LoginSession(
    SessionContext session, LoginServices services, ServedConnection served, SessionDeadline deadline, IClientDialogue client, IStoreDialogue store,
    SubmissionRelay? relay)
{
    /// <summary>Returns when the session has ended, or when the user is logged in. After login, <see cref="LiveSession"/> serves the session.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        session.Enter(SessionPhase.Greeting);
        await client.GreetAsync(deadline.Token);
        while (true)
        {
            session.Enter(SessionPhase.Authenticating);
            var read = await client.ReadLoginAsync(deadline.Token);
            if (!read.IsDone)
            {
                await EndWithoutLoginAsync(read.Report!);
                return;
            }

            session.Trace = LoginTrace.Begin(session, services.TracedLogins, services.Time);
            using var attempt = read.Value;
            using var login = new UserLogin(session, services, served, deadline, attempt, store);
            await session.Connection.TakeTurnAsync();
            var failure = await login.AuthenticateAsync();
            if (failure is null && login.Unchecked is null)
            {
                deadline.Charge?.Dispose();
            }

            var isForRelay = relay is not null && failure is null && login.IsForRelay();
            if (isForRelay && login.FindRelayRefusal() is { } refusal)
            {
                failure = refusal;
            }
            else if (isForRelay)
            {
                login.Admission?.Succeeded();
                attempt.Dispose();
                session.Enter(SessionPhase.Answering);
                services.RefusedLogins.Settle(session, attempt.AuthenticationId, client);
                await AcceptForRelayAsync(login.User, attempt.AuthenticationId);
                await relay!.RunAsync(login.User, stop);
                return;
            }

            failure ??= await login.LogInAtStoreAsync();

            // The session may last for days, so the password must not stay in memory.
            attempt.Dispose();
            if (failure is null)
            {
                login.Admission?.Succeeded();
                login.Unchecked?.Accepted();
                deadline.Charge?.Dispose();
                session.Enter(SessionPhase.Answering);
                services.RefusedLogins.Settle(session, attempt.AuthenticationId, client);
                await AcceptAsync(login, attempt.AuthenticationId);
                session.Enter(SessionPhase.Splicing);
                session.Transcript?.Note($"{session.User} is logged in at {session.Route!.StoreId}");
                session.Transcript = null;
                login.Live.StartSplice(login.Store, login.Welcome);
                return;
            }

            // Before the refusal, because the client may try again at once.
            login.Admission?.GiveBack();
            RecordFailure(attempt, failure, login.MayLogName);
            session.Enter(SessionPhase.Answering);
            if (!await RefuseAsync(failure))
            {
                return;
            }
        }
    }

    private async ValueTask AcceptForRelayAsync(DirectoryUser user, string typedName)
    {
        LogLogin(user.Name, "the relay", "by Submission:Mode, or because the home store takes no submission");
        services.Metrics.LoggedIn(session.Listener.Name, "", session.EnteredAt);
        RecordSuccess(typedName);
        await client.AcceptAsync(new StoreWelcome("", "Logged in."), deadline.Token);
        deadline.LoggedIn();
    }

    private async ValueTask AcceptAsync(UserLogin login, string typedName)
    {
        LogLogin(session.User!, session.Route!.StoreId!, session.Route.Detail);
        services.Metrics.LoggedIn(session.Listener.Name, session.Route.StoreId!, session.EnteredAt);
        RecordSuccess(typedName);
        session.Failure = null;
        try
        {
            await client.AcceptAsync(login.Welcome, deadline.Token);
        }
        catch
        {
            // A part of the answer "OK" may already have reached the client. The connection is therefore closed without a BYE.
            session.Connection.Abort();
            await login.Live.AbandonAsync(login.Store);
            throw;
        }

        deadline.Dispose();
    }

    private void RecordSuccess(string typedName)
    {
        services.Attempts.LoggedIn(session, typedName, services.Traffic);
        services.KnownUsers.LoggedIn(session.User!);
    }

    // Logs and counts a failed login, and clears its data before the client tries again.
    private void RecordFailure(LoginAttempt attempt, FailureReport report, bool mayLogName)
    {
        // Operators find this entry only by its exact name.
        services.RefusedLogins.Add(session, attempt, report, client.Program);
        var name = TypedName.ForLog(attempt.AuthenticationId);
        if (!mayLogName)
        {
            name = TypedName.Hidden;
            report = report with { Reason = TypedName.Without(attempt.AuthenticationId, report.Reason) };
        }

        var row = FailureTable.Of(report.Failure);
        services.Metrics.Failed(session.Listener.Name, report.Failure);
        services.Metrics.Refused(session.Listener.Name, report.Store, row, session.EnteredAt);
        var login = services.Attempts.LoginFailed(session, attempt.AuthenticationId, report);
        services.Traffic?.Refused(login, report);
        if (!report.IsLogged && services.GetsLine(report.Failure, report.Store, report.Detail, session.Client))
        {
            SessionLog.LoginFailed(
                services.Logger, row.Level, session.Listener.Name, session.Id, session.Client?.ToString() ?? "-", session.Phase, row.Metric, name,
                report.Detail);
        }

        session.Fail(report.Failure, $"{report.Detail} (user <{name}>)");
        session.EndTrace();
        session.FailedLogins++;
        services.SessionCounts.Leave(session);
        session.User = session.Master = null;
        session.DirectoryHome = null;
        session.Route = null;
    }

    // Returns true when the client may try again, and false when the session is over.
    private async ValueTask<bool> RefuseAsync(FailureReport report)
    {
        var row = FailureTable.Of(report.Failure);
        var mayBeGuess = report.Failure is ProxyFailure.BadCredentials or ProxyFailure.UserDisabled or ProxyFailure.CredentialsExpired
            or ProxyFailure.StoreRefusedUnexplained;
        if (report.Refusal is not null || mayBeGuess)
        {
            await (report.Refusal?.Wait is { } wait ? Task.Delay(wait, services.Time, deadline.Token) : DelayRefusalAsync());
            await session.Connection.ReturnHomeAsync();
        }

        await client.RefuseAsync(report.Failure, report.UserText ?? RefusalText.Of(session.Listener.Protocol!.Value, row, report.Refusal), deadline.Token);
        if (report.Refusal is { Wait: null })
        {
            session.EndedBy = "the directory's refusal";
            return false;
        }

        // RFC 5321 3.8: the server closes the connection after 421.
        if (session.Listener.Protocol == MailProtocol.Submission && row.SmtpAuth.StartsWith("421", StringComparison.Ordinal))
        {
            session.EndedBy = row.Metric;
            return false;
        }

        if (session.FailedLogins < services.Settings.Limits.LoginAttempts)
        {
            return true;
        }

        session.EndedBy = "too many failed logins";
        await SayGoodbyeAsync(ProxyFailure.TooManyErrors, report.Detail);
        return false;
    }

    // The delay is random, so that its length does not show why the login failed.
    private Task DelayRefusalAsync()
    {
        var longest = services.Settings.Limits.FailureDelay;
        return longest <= TimeSpan.Zero
            ? Task.CompletedTask
            : Task.Delay(longest * (0.25 + (0.75 * services.Random.NextDouble())), services.Time, deadline.Token);
    }

    private async ValueTask EndWithoutLoginAsync(FailureReport report)
    {
        var label = FailureTable.LabelOf(report.Failure);
        session.EndedBy = report.Detail.Length > 0 ? $"{label}, {report.Detail}" : label;
        if (report.Failure == ProxyFailure.ClientTlsFailed)
        {
            services.RefusedLogins.Add(session, report.Failure, report.Detail.Length > 0 ? report.Detail : session.FailureDetail);
        }

        await SayGoodbyeAsync(report.Failure, report.Detail);
    }

    private async ValueTask SayGoodbyeAsync(ProxyFailure failure, string detail)
    {
        if (failure != ProxyFailure.ClientLeft)
        {
            session.Fail(failure, detail);
            services.Metrics.Failed(session.Listener.Name, failure);
        }

        await GoodbyeLines.SendAsync(session, failure, services.Time);
    }

    private void LogLogin(string user, string home, string why)
    {
        if (session.Master is { } master)
        {
            SessionLog.MasterLoggedIn(services.Logger, session.Listener.Name, session.Id, session.Client?.ToString() ?? "-", master, user);
        }

        // Formatting the client's address costs time, so do it only if the line is logged.
        if (services.Logger.IsEnabled(LogLevel.Debug))
        {
            SessionLog.LoggedIn(services.Logger, session.Listener.Name, session.Id, user, session.Client?.ToString() ?? "-", home, why);
        }
    }
}
