using MailProxy.Testing;
using Microsoft.Extensions.Time.Testing;

namespace MailProxy.Store.Tests.Serving;

/// <summary>
/// A fake clock that tracks its running timers. Tests need that because a client may receive a reply while the server's send timeout is still running.
/// </summary>
internal sealed class WatchedTime : FakeTimeProvider
{
    private readonly RunningTimers _running = new();

    /// <summary>Waits until no timer of length <paramref name="wait"/> is running, and then advances the clock.</summary>
    public async Task AdvanceBehindAsync(TimeSpan wait, TimeSpan by)
    {
        await Eventually.TrueAsync(() => !_running.Has(wait));

        Advance(by);
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        _running.Watch(base.CreateTimer(callback, state, dueTime, period), dueTime);
}
