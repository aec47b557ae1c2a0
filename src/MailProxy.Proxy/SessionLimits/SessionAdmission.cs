namespace MailProxy.Proxy.SessionLimits;

/// <summary>Counts a login and its session before the proxy connects to the store, so that one that exceeds a limit never reaches it.</summary>
internal sealed class SessionAdmission(SessionContext session, SessionServices services)
{
    private RateCharge _login;

    public static bool IsNeeded(SessionServices services) => !services.SessionCounts.IsOff || services.Settings.Limits.LoginsPerHour > 0;

    /// <summary>Lets the login count for good.</summary>
    public void Succeeded() => _login = default;

    /// <summary>Subtracts the login, unless it has succeeded. Idempotent.</summary>
    public void GiveBack()
    {
        services.LoginRates.GiveBack(_login);
        _login = default;
    }

    /// <summary>Returns why the session of an authenticated user is refused, or null.</summary>
    public async ValueTask<FailureReport?> CountAsync()
    {
        var most = services.Settings.Limits.LoginsPerHour;
        var charge = await services.LoginRates.TakeAsync(SubmissionCount.Logins, session.User!, most);
        _login = charge.GetValueOrDefault();
        var isAllowed = charge is not null;
        var refused = isAllowed && !services.SessionCounts.IsOff ? await services.SessionCounts.EnterAsync(session) : null;
        await session.Connection.ReturnHomeAsync();
        if (!isAllowed)
        {
            return new FailureReport(ProxyFailure.TooManyLogins, $"{most} logins within an hour (Limits:{nameof(LimitOptions.LoginsPerHour)})", null);
        }

        if (refused is not { } full)
        {
            return null;
        }

        services.Metrics.Capped(session.Listener.Name, full.Cap);
        SessionLog.Capped(services.Logger, session.Listener.Name, session.Id, session.Client?.ToString() ?? "-", full.Detail);
        return new FailureReport(ProxyFailure.TooManySessions, full.Detail, null) { IsLogged = true };
    }
}
