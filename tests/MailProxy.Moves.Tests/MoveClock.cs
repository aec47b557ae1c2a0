using Microsoft.Extensions.Time.Testing;

namespace MailProxy.Moves.Tests;

/// <summary>Stands still, so that no time limit ends on a busy machine. A test names the pause that may pass.</summary>
internal sealed class MoveClock : FakeTimeProvider
{
    // The threads decide whether parallel moves poll, or wait to share a request. Such pauses pass, and the date stays.
    private static readonly TimeSpan LongestPoll = TimeSpan.FromMilliseconds(100);

    /// <summary>Each <c>Task.Delay</c> of this length advances the clock to its end.</summary>
    public TimeSpan? Skips { get; set; }

    /// <summary>A move's pause for the proxies' confirmations lasts as long as this work, and takes no time on this clock.</summary>
    public Func<Task>? Confirm { get; set; }

    /// <summary>Changes the date, and fires no timer. Advancing by days would run Consul's sweep millions of times.</summary>
    public void Leap(TimeSpan span) => AdjustTime(GetUtcNow() + span);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        if (dueTime == new MoveTimes().FirstLook && state is Task && Confirm is not null)
        {
            _ = Confirm().ContinueWith(_ => callback(state), TaskScheduler.Default);
            return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
        }

        if (dueTime <= LongestPoll && dueTime != Skips && dueTime != Timeout.InfiniteTimeSpan && state is Task)
        {
            return System.CreateTimer(callback, state, dueTime, period);
        }

        var timer = base.CreateTimer(callback, state, dueTime, period);
        if (dueTime == Skips && state is Task)
        {
            Advance(dueTime);
        }

        return timer;
    }
}
