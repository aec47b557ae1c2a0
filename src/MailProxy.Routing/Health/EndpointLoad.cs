namespace MailProxy.Routing.Health;

/// <summary>
/// Counts the connections that a server has taken from this proxy at one port. One that waits for its greeting does not
/// count, because such connections also pile up at a frozen server. Thread-safe.
/// </summary>
public sealed class EndpointLoad
{
    private int _sessions;
    private int _busy;
    private long _greetings;
    private long _logins;
    private long _greetedAt = long.MinValue;

    /// <summary>True while the last test has found the service full. Only servers that have places get this test.</summary>
    public bool IsFull => Full is not null;

    public FullService? Full { get => Volatile.Read(ref field); internal set => Volatile.Write(ref field, value); }

    internal ServiceLoad Own => new(
        Volatile.Read(ref _sessions), Volatile.Read(ref _busy), Volatile.Read(ref _greetings), Volatile.Read(ref _logins));

    /// <summary>The sum of what the other proxies have told about this port. They tell it only during a fault.</summary>
    internal ServiceLoad Others { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = ServiceLoad.None;

    /// <summary>The timestamp of the last greeting, apart from those for probes.</summary>
    internal long GreetedAt => Volatile.Read(ref _greetedAt);

    internal Crowding BeforeGreeting { get; } = new();

    internal Crowding AfterGreeting { get; } = new();

    /// <summary>When the server last proved to be alive by closing a session. Used only by <see cref="LifeSigns"/>.</summary>
    internal long? ClosedOnRequestAt { get; set; }

    /// <summary>Since when mail has queued for this port without an answer. Used only by <see cref="ServerJudge"/>.</summary>
    internal long? PressedSince { get; set; }

    /// <summary>Counts a login or a connection for mail from its greeting on, until <see cref="Release"/>.</summary>
    public void Greeted(long now)
    {
        Interlocked.Increment(ref _busy);
        Interlocked.Increment(ref _greetings);
        Volatile.Write(ref _greetedAt, now);
    }

    public void Release() => Interlocked.Decrement(ref _busy);

    public void SessionBegan()
    {
        Interlocked.Increment(ref _sessions);
        Interlocked.Increment(ref _logins);
    }

    public void SessionEnded() => Interlocked.Decrement(ref _sessions);
}
