namespace MailProxy.Routing.Health;

/// <summary>
/// Tells a full service from a broken one. Both turn newcomers away, but only the full one lets them in as connections
/// end. Until some have ended, a service with many connections counts as full. Not thread-safe.
/// </summary>
internal sealed class Crowding
{
    // A client that bypasses the proxies may take the room of a single connection.
    private const int LeastEnded = 2;

    // The time for the server to notice the room, and for a proxy that has used it to tell the others.
    private static readonly TimeSpan Recovery = TimeSpan.FromSeconds(5);

    private int _peak;
    private long _admitted;
    private long _failedAt;
    private long? _roomSince;

    /// <summary>Call this about every second while the service fails.</summary>
    /// <param name="held">The connections that all proxies hold there.</param>
    /// <param name="admitted">A number that changes whenever the service lets somebody in.</param>
    /// <param name="many">With fewer connections, the service is not full.</param>
    /// <param name="memory">After a pause of this length, a failure is a new one.</param>
    public CrowdingState Judge(int held, long admitted, int many, TimeSpan memory, TimeProvider time)
    {
        var now = time.GetTimestamp();
        if (admitted != _admitted || time.GetElapsedTime(_failedAt, now) >= memory)
        {
            (_peak, _roomSince) = (0, null);
        }

        (_peak, _admitted, _failedAt) = (Math.Max(_peak, held), admitted, now);
        if (_peak < many)
        {
            return CrowdingState.HasRoom;
        }

        if (_peak - held < Math.Max(LeastEnded, _peak / 100))
        {
            _roomSince = null;
            return CrowdingState.Full;
        }

        _roomSince ??= now;
        return time.GetElapsedTime(_roomSince.Value, now) < Recovery ? CrowdingState.Recovering : CrowdingState.HasRoom;
    }
}

internal enum CrowdingState
{
    /// <summary>The proxies' load does not explain the failure.</summary>
    HasRoom,
    Full,

    /// <summary>Connections have just ended. It is too early to say whether that helps.</summary>
    Recovering,
}
