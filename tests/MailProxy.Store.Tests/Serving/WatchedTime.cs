using System.Collections.Concurrent;
using MailProxy.Testing;
using Microsoft.Extensions.Time.Testing;

namespace MailProxy.Store.Tests.Serving;

/// <summary>
/// A fake clock that tracks its running timers. Tests need that because a client may receive a reply while the server's send timeout is still running.
/// </summary>
internal sealed class WatchedTime : FakeTimeProvider
{
    private readonly ConcurrentDictionary<ITimer, TimeSpan> _running = new();

    /// <summary>Waits until no timer of length <paramref name="wait"/> is running, and then advances the clock.</summary>
    public async Task AdvanceBehindAsync(TimeSpan wait, TimeSpan by)
    {
        await Eventually.TrueAsync(() => !_running.Values.Contains(wait));

        Advance(by);
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new Watched(base.CreateTimer(callback, state, dueTime, period), _running);
        _running[timer] = dueTime;
        return timer;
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
