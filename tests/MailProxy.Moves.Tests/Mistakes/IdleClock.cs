namespace MailProxy.Moves.Tests.Mistakes;

/// <summary>
/// Jumps to its next timer whenever the process has nothing else to do. So pauses cost nothing, and no time limit ends
/// while there is work. The thread pool must have one thread, which also makes each run of a seed the same.
/// </summary>
internal sealed class IdleClock : TimeProvider
{
    private static readonly TimeSpan Patience = TimeSpan.FromHours(1);

    private readonly List<Alarm> _alarms = [];
    private DateTimeOffset _now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    // Callers of RunUntilAsync that wait in the pool's queue. They are no work.
    private int _yielding;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override DateTimeOffset GetUtcNow() => _now;

    public override long GetTimestamp() => _now.UtcTicks;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var alarm = new Alarm(this, () => callback(state));
        alarm.Change(dueTime, period);
        return alarm;
    }

    public void Jump(TimeSpan time) => _now += time;

    /// <summary>Returns false if the condition is not true within an hour of this clock.</summary>
    public async Task<bool> RunUntilAsync(Func<bool> isReached)
    {
        var limit = _now + Patience;
        while (_now < limit)
        {
            _yielding++;
            await Task.Yield();
            _yielding--;
            if (ThreadPool.PendingWorkItemCount > _yielding)
            {
                continue;
            }

            if (isReached())
            {
                return true;
            }

            // There always is one: Consul's sweep.
            var next = _alarms.MinBy(alarm => alarm.Due)!;
            _now = next.Due > _now ? next.Due : _now;
            next.Ring();
        }

        return false;
    }

    private sealed class Alarm(IdleClock clock, Action ring) : ITimer
    {
        private TimeSpan _period;

        public DateTimeOffset Due { get; private set; }

        public void Ring()
        {
            Change(_period > TimeSpan.Zero ? _period : Timeout.InfiniteTimeSpan, _period);
            ring();
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            clock._alarms.Remove(this);
            _period = period;
            if (dueTime != Timeout.InfiniteTimeSpan)
            {
                Due = clock._now + dueTime;
                clock._alarms.Add(this);
            }

            return true;
        }

        public void Dispose() => clock._alarms.Remove(this);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
