using System.Threading.Channels;
using Microsoft.Extensions.Time.Testing;

namespace MailProxy.Routing.Tests.Watch;

/// <summary>A fake clock that reports when the code under test begins a pause.</summary>
/// <param name="longestPause">Longer waits count as request timeouts and not as pauses. The default is 9 s.</param>
internal sealed class PauseWatchingTime(TimeSpan? longestPause = null) : FakeTimeProvider
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(20);

    private readonly Channel<TimeSpan> _pauses = Channel.CreateUnbounded<TimeSpan>();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = base.CreateTimer(callback, state, dueTime, period);
        if (dueTime > TimeSpan.Zero && dueTime < (longestPause ?? TimeSpan.FromSeconds(9)))
        {
            _pauses.Writer.TryWrite(dueTime);
        }

        return timer;
    }

    /// <summary>Waits until a pause begins.</summary>
    public async Task SeePauseAsync() => await _pauses.Reader.ReadAsync().AsTask().WaitAsync(Limit);

    /// <summary>Waits until a pause begins, moves the clock to its end, and returns its length.</summary>
    public async Task<TimeSpan> PassPauseAsync()
    {
        var pause = await _pauses.Reader.ReadAsync().AsTask().WaitAsync(Limit);
        Advance(pause);
        return pause;
    }
}
