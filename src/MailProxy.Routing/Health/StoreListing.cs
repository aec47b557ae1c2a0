namespace MailProxy.Routing.Health;

/// <summary>
/// Tells a restart of a store from a crash. A reference store removes its registration when it stops in order.
/// After a crash the registration stays.
/// </summary>
public sealed class StoreListing
{
    private readonly Lock _gate = new();
    private bool _isListed;
    private long? _stoppedAt;

    /// <summary>True if the store registers itself, and so announces a stop.</summary>
    public bool AnnouncesStops { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    public void Listed(bool announcesStops)
    {
        lock (_gate)
        {
            _isListed = true;
            AnnouncesStops = announcesStops;
        }
    }

    public void Missing(TimeProvider time)
    {
        lock (_gate)
        {
            if (_isListed && AnnouncesStops)
            {
                _stoppedAt = time.GetTimestamp();
            }

            _isListed = false;
        }
    }

    /// <summary>Stays true when the store is listed again, because its addresses count as down until the next probe.</summary>
    public bool HasStoppedWithin(TimeSpan span, TimeProvider time)
    {
        lock (_gate)
        {
            return _stoppedAt is { } stoppedAt && time.GetElapsedTime(stoppedAt) < span;
        }
    }
}
