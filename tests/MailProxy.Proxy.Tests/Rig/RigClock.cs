using MailProxy.Testing;
using Microsoft.Extensions.Time.Testing;

namespace MailProxy.Proxy.Tests.Rig;

/// <summary>A fake clock that knows which delays and timeouts are running.</summary>
internal sealed class RigClock(DateTimeOffset start) : FakeTimeProvider(start)
{
    /// <summary>Without periodic timers, which run all the time.</summary>
    public RunningTimers Timers { get; } = new();

    /// <summary>Waits until a delay of this length has begun, and advances the clock to its end.</summary>
    public async Task PassDelayAsync(TimeSpan length)
    {
        await Eventually.TrueAsync(() => Timers.Has(length));
        Advance(length);
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = base.CreateTimer(callback, state, dueTime, period);
        return period == Timeout.InfiniteTimeSpan ? Timers.Watch(timer, dueTime) : timer;
    }
}
