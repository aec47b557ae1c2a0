namespace MailProxy.Store.Serving;

/// <summary>
/// Logs the beginning and the end of each session that serves a user, at level Debug. All stores on one machine use the same clock, so their logs show whether
/// two stores ever served a user at the same time. When a move ends a session, the end is logged before the move continues.
/// </summary>
internal static class ServedInterval
{
    private static long _lastSession;

    /// <summary>Logs the beginning of a session, and later its end. Call this when the engine has accepted the user.</summary>
    public static void Follow(UserSession session, string protocol, ILogger logger, TimeProvider time)
    {
        if (!logger.IsEnabled(LogLevel.Debug))
        {
            return;
        }

        var number = Interlocked.Increment(ref _lastSession);
        ServingLog.Begins(logger, session.User, protocol, number, Clock(time));
        session.OnEnd(() => ServingLog.Ends(logger, session.User, protocol, number, Clock(time)));
    }

    /// <summary>Returns the time of the monotonic clock in seconds, with microseconds.</summary>
    public static string Clock(TimeProvider time) =>
        (time.GetTimestamp() / (double)time.TimestampFrequency).ToString("F6", CultureInfo.InvariantCulture);
}
