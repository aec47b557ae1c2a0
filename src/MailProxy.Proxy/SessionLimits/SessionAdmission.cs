namespace MailProxy.Proxy.SessionLimits;

/// <summary>Counts a session before the proxy connects to the store, so that one that exceeds a limit never reaches it.</summary>
internal static class SessionAdmission
{
    public static bool IsNeeded(SessionServices services) => !services.SessionCounts.IsOff || services.Settings.Limits.LoginsPerHour > 0;

    /// <summary>Returns why the session of an authenticated user is refused, or null.</summary>
    public static async ValueTask<FailureReport?> CountAsync(SessionContext session, SessionServices services)
    {
        var most = services.Settings.Limits.LoginsPerHour;
        var isAllowed = await services.LoginRates.TakeAsync(SubmissionCount.Logins, session.User!, most);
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
