namespace MailProxy.Transport.Serving;

/// <summary>
/// Tells whether this process has run out of file descriptors and must close new connections (LimitNOFILE, <c>ulimit -n</c>). During a shortage, load balancers
/// should use other nodes.
/// </summary>
/// <param name="hasRoom">Returns true if another connection could be accepted.</param>
public sealed class DescriptorShortage(TimeProvider time, Func<bool> hasRoom)
{
    // The minimum duration of a shortage. Load balancers check only every few seconds, and would not notice a shorter shortage.
    private static readonly TimeSpan Least = TimeSpan.FromSeconds(5);

    private const long Never = long.MinValue;

    private long _lastCut = Never;

    public static DescriptorShortage Own { get; } = new(TimeProvider.System, DescriptorCeiling.HasRoom);

    /// <summary>The number of files that this process may open, or <see cref="int.MaxValue"/> if there is no limit.</summary>
    public static long Limit => DescriptorCeiling.Limit;

    /// <summary>The approximate number of connections to clients and stores that this process can have.</summary>
    public static long Connections => Math.Max(1, DescriptorCeiling.Accepted - DescriptorCeiling.Usual);

    /// <summary>True during a shortage. A shortage begins when a connection is closed for lack of descriptors, and ends when there is room again.</summary>
    public bool IsOn
    {
        get
        {
            var last = Volatile.Read(ref _lastCut);
            if (last == Never)
            {
                return false;
            }

            if (time.GetElapsedTime(last) < Least || !hasRoom())
            {
                return true;
            }

            // If another connection has been closed since the time was read above, the shortage goes on.
            Interlocked.CompareExchange(ref _lastCut, Never, last);
            return false;
        }
    }

    /// <summary>Call this when a new connection was closed, or has to wait, because no descriptor is free.</summary>
    public void Cut() => Volatile.Write(ref _lastCut, time.GetTimestamp());
}
