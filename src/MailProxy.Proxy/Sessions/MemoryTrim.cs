namespace MailProxy.Proxy.Sessions;

/// <summary>
/// Keeps the memory of a quiet node small. Garbage collections during many logins leave half-empty memory pages behind, which take about as much memory as the
/// sessions themselves. One compacting collection frees these pages.
/// </summary>
public sealed class MemoryTrim : IDisposable
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(250);

    // Allocated memory is counted in steps of this size. A node is quiet while it stays within one step.
    private const long StepBytes = 2 * 1024 * 1024;

    // A compacting collection stops all threads for about a millisecond per megabyte of live objects. Compacting collections must therefore be rare, and run
    // only when sessions do not notice them.
    private const int ChecksBetweenTrims = 20;
    private const int QuietChecks = 2;
    private const int BurstSteps = 2;
    private const int StepsBetweenTrims = 8;
    private const long MaxLiveBytes = 48 * 1024 * 1024;

    private readonly ITimer _timer;
    private readonly Func<long> _allocatedBytes;
    private readonly Func<long> _liveBytes;
    private readonly Action _compact;
    private readonly Action _collectYoung;
    private long _seen;
    private long _quietAt;
    private long _trimmedAt;
    private bool _isDue;
    private int _quietChecks;
    private int _checksToWait;

    public MemoryTrim(TimeProvider time)
        : this(
            time,
            static () => GC.GetTotalAllocatedBytes(),
            static () => GC.GetTotalMemory(forceFullCollection: false),
            static () => GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true),
            static () => GC.Collect(0))
    {
    }

    internal MemoryTrim(TimeProvider time, Func<long> allocated, Func<long> live, Action compact, Action collectYoung)
    {
        (_allocatedBytes, _liveBytes, _compact, _collectYoung) = (allocated, live, compact, collectYoung);
        _seen = _quietAt = _trimmedAt = allocated() / StepBytes;
        _timer = time.CreateTimer(static self => ((MemoryTrim)self!).Check(), this, CheckInterval, CheckInterval);
    }

    public void Dispose() => _timer.Dispose();

    private void Check()
    {
        _checksToWait = Math.Max(0, _checksToWait - 1);
        var steps = _allocatedBytes() / StepBytes;
        _quietChecks = steps == _seen ? _quietChecks + 1 : 0;
        _seen = steps;
        if (_quietChecks == QuietChecks)
        {
            // By itself, the garbage collector waits until new objects fill 8 MiB. A quiet node need not keep so much.
            _collectYoung();
            _isDue |= steps - _quietAt >= BurstSteps || steps - _trimmedAt >= StepsBetweenTrims;
            _quietAt = steps;
        }

        if (_checksToWait > 0 || _quietChecks < QuietChecks || !_isDue || _liveBytes() > MaxLiveBytes)
        {
            return;
        }

        _compact();
        (_isDue, _trimmedAt, _checksToWait) = (false, steps, ChecksBetweenTrims);
    }
}
