using System.Collections.Concurrent;

namespace MailProxy.Testing;

/// <summary>
/// The timers of a fake clock, by their length. Other threads start and end them, so a test looks here before it advances
/// the clock.
/// </summary>
public sealed class RunningTimers
{
    private readonly ConcurrentDictionary<ITimer, TimeSpan> _running = new();

    /// <summary>True if a timer was last set to this length, and has not been disposed.</summary>
    public bool Has(TimeSpan length) => _running.Values.Contains(length);

    /// <summary>Returns the timer that the clock must hand out instead of the given one.</summary>
    public ITimer Watch(ITimer timer, TimeSpan length)
    {
        var watched = new Watched(timer, _running);
        _running[watched] = length;
        return watched;
    }

    private sealed class Watched(ITimer timer, ConcurrentDictionary<ITimer, TimeSpan> running) : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            running[this] = dueTime;
            return timer.Change(dueTime, period);
        }

        public void Dispose()
        {
            running.TryRemove(this, out _);
            timer.Dispose();
        }

        public ValueTask DisposeAsync()
        {
            running.TryRemove(this, out _);
            return timer.DisposeAsync();
        }
    }
}
