namespace MailProxy.Proxy.Login.Connect;

/// <summary>Lets a login wait for a store that restarts, until <c>Limits:Hold</c> has passed since the store stopped.</summary>
internal static class RestartWait
{
    // The store leaves Consul just before it closes its connections, so the news can come a moment after the failure.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <summary>True if a restart of the store could explain the failure.</summary>
    public static bool MayExplain(StoreNode store, FailureReport report, SessionServices services)
    {
        var isOfStop = report.Failure is ProxyFailure.StoreUnreachable or ProxyFailure.StoreTlsFailed
            or ProxyFailure.StoreProtocolError or ProxyFailure.StoreTemporaryFailure;

        // A report without an address means that all addresses count as down. Such an outage is not new.
        var isNew = report.Address is not null;
        return isOfStop && store.Health.Listing.AnnouncesStops && (isNew || HasStopped(store, services));
    }

    /// <summary>Pauses, and returns true if the login is to be tried again.</summary>
    public static async Task<bool> PauseAsync(StoreNode store, SessionServices services, CancellationToken stop)
    {
        await Task.Delay(Pause, services.Time, stop);
        return HasStopped(store, services);
    }

    private static bool HasStopped(StoreNode store, SessionServices services) =>
        store.Health.Listing.HasStoppedWithin(services.Settings.Limits.Hold, services.Time);
}
