namespace MailProxy.Proxy.Sessions;

/// <summary>
/// Keeps the memory of a quiet node small. When many users log in, the garbage collector leaves half-empty memory pages behind. These pages take about as much
/// memory as the sessions themselves. One compacting collection frees these pages.
/// </summary>
public sealed class MemoryTrim : IDisposable
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(250);

    // Allocated memory is counted in steps of this size. The node is quiet if the count is the same as at the previous check.
    private const long StepBytes = 2 * 1024 * 1024;

    // A compacting collection stops all threads for about a millisecond per megabyte of live objects. Compacting collections must therefore be rare, and run
    // only when sessions do not notice them.
    private const int ChecksBetweenTrims = 20;
    private const int QuietChecks = 2;
    private const int BurstSteps = 2;
    private const int StepsBetweenTrims = 8;
    private const long MaxLiveBytes = 48 * 1024 * 1024;

    // The JIT compiler frees its spare memory in two steps, which must be at least two seconds apart. This class therefore releases native memory twice, nine
    // checks (2.25 s) apart.
    private const int ChecksBetweenReleases = 9;

    private readonly ITimer _timer;
    private readonly Func<long> _allocatedBytes;
    private readonly Func<long> _liveBytes;
    private readonly Action _compact;
    private readonly Action _collectYoung;
    private readonly Action _releaseNative;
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
            UnusedMemory.Compact,
            static () => GC.Collect(0),
            UnusedMemory.ReleaseNative) => UnusedMemory.LimitNative();

    internal MemoryTrim(TimeProvider time, Func<long> allocated, Func<long> live, Action compact, Action collectYoung, Action releaseNative)
    {
        (_allocatedBytes, _liveBytes, _compact, _collectYoung, _releaseNative) = (allocated, live, compact, collectYoung, releaseNative);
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
            // Collect generation 0 now. The garbage collector would otherwise wait until new objects fill 8 MiB, and a quiet node need not hold that much
            // garbage.
            _collectYoung();
            _isDue |= steps - _quietAt >= BurstSteps || steps - _trimmedAt >= StepsBetweenTrims;
            _quietAt = steps;
        }

        if (_quietChecks >= QuietChecks && ChecksBetweenTrims - _checksToWait is ChecksBetweenReleases or 2 * ChecksBetweenReleases)
        {
            _releaseNative();
        }

        if (_checksToWait > 0 || _quietChecks < QuietChecks || !_isDue || _liveBytes() > MaxLiveBytes)
        {
            return;
        }

        _compact();
        _releaseNative();
        (_isDue, _trimmedAt, _checksToWait) = (false, steps, ChecksBetweenTrims);
    }
}
