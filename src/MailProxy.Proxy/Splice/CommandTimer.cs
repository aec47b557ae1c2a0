namespace MailProxy.Proxy.Splice;

/// <summary>
/// Measures how long a store takes to begin its answers. The rest of an answer also depends on the client's line, so it does not
/// count. Each session has one, so it must be small, and it reads the clock only twice for a command.
/// </summary>
internal struct CommandTimer
{
    private const uint ReportEveryMilliseconds = 10_000;

    // Milliseconds, which begin again after 49 days. Only differences count.
    private uint _askedAt;
    private uint _reportedAt;
    private uint _slowest;
    private bool _isWaiting;
    private bool _hasSlowest;

    /// <param name="began">The timestamp at which the session began.</param>
    public CommandTimer(long began, TimeProvider time) => _reportedAt = MillisecondsOf(began, time);

    public readonly bool IsWaiting => _isWaiting;

    /// <summary>Call this after each piece from the client, so that the time of an upload does not count.</summary>
    public void ClientSpoke(bool awaitsStore, TimeProvider time)
    {
        _isWaiting = awaitsStore;
        if (awaitsStore)
        {
            _askedAt = NowOf(time);
        }
    }

    /// <summary>Call this if <see cref="IsWaiting"/>. Returns the slowest command if a record is due.</summary>
    public TimeSpan? StoreSpoke(TimeProvider time)
    {
        var now = NowOf(time);
        EndWait(now);
        if (_slowest < AttemptRecorder.Noticeable.TotalMilliseconds && now - _reportedAt < ReportEveryMilliseconds)
        {
            return null;
        }

        _reportedAt = now;
        return TakeSlowest();
    }

    /// <summary>Returns the slowest command that was not reported yet, including one that has no answer.</summary>
    public TimeSpan? End(TimeProvider time)
    {
        if (_isWaiting)
        {
            EndWait(NowOf(time));
        }

        return TakeSlowest();
    }

    private static uint NowOf(TimeProvider time) => MillisecondsOf(time.GetTimestamp(), time);

    private static uint MillisecondsOf(long timestamp, TimeProvider time) => (uint)(timestamp / (time.TimestampFrequency / 1_000));

    private void EndWait(uint now)
    {
        _slowest = Math.Max(_slowest, now - _askedAt);
        _isWaiting = false;
        _hasSlowest = true;
    }

    private TimeSpan? TakeSlowest()
    {
        TimeSpan? slowest = _hasSlowest ? TimeSpan.FromMilliseconds(_slowest) : null;
        (_slowest, _hasSlowest) = (0, false);
        return slowest;
    }
}
