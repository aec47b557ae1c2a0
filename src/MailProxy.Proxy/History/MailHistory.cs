namespace MailProxy.Proxy.History;

/// <summary>The fates of the latest recipients, on this node's disk. It is a cache: mail never waits for it, and it is not synced.</summary>
public sealed class MailHistory : IDisposable
{
    private const int MostWaiting = 20_000;

    // Even with the longest fields, so many lines fit into one file.
    private const int Portion = 150;

    // A flood gets one line in this time.
    private static readonly TimeSpan Counting = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan Gathering = TimeSpan.FromMilliseconds(100);

    private readonly HistoryFiles _files;
    private readonly HistoryOutput _output;
    private readonly DroppingQueue<HistoryEntry> _queue;
    private readonly TimeProvider _time;
    private readonly ITimer _counting;
    private long _leftOut;

    public MailHistory(HistoryOptions options, string node, TimeProvider time)
    {
        (_files, _time) = (new(options, node), time);
        _output = new(_files, time);
        var gap = _output.Open();
        _queue = new("mail history", _output, MostWaiting, Portion, Gathering);
        if (gap is not null)
        {
            _queue.TryAdd(new(gap.Until!.Value, Gap: gap));
        }

        _counting = time.CreateTimer(_ => WriteLeftOut(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Why the history cannot be written, or null.</summary>
    public string? Notice => _queue.Trouble.Problem is { } problem ? $"mail history: {problem}" : null;

    /// <summary>The number of records dropped in the latest trouble, if it ended less than 15 minutes ago.</summary>
    public long DroppedLately => _queue.DroppedLately;

    public void Add(MailRecord record) => _queue.TryAdd(new(record.Time, record));

    /// <summary>Counts a refusal that gets no record.</summary>
    public void LeaveOut()
    {
        if (Interlocked.Increment(ref _leftOut) == 1)
        {
            _counting.Change(Counting, Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>Waits until all records are written, but at most 2 s.</summary>
    public void Flush()
    {
        WriteLeftOut();
        _queue.Flush();
    }

    /// <summary>Reads the files, the newest first, and so blocks.</summary>
    /// <exception cref="IOException">The folder cannot be read.</exception>
    public FoundMail Search(MailQuery query)
    {
        var began = _time.GetTimestamp();
        var isWritten = _queue.TryCatchUp();
        var uncounted = query.Includes(_time.GetUtcNow()) ? Volatile.Read(ref _leftOut) : 0;

        // This is read before the files, because the queue may go on meanwhile.
        var writtenUntil = _output.WrittenUntil;
        var search = new HistorySearch(_files, query);
        if (!isWritten)
        {
            search.Add(new(GapCause.Unwritten, writtenUntil, null) { Detail = _queue.Trouble.Problem ?? "" });
        }

        var found = search.Run(_time, began);
        return found with { LeftOut = found.LeftOut + uncounted };
    }

    public void Dispose()
    {
        _counting.Dispose();
        WriteLeftOut();
        _queue.Dispose();
        if (_queue.TryCatchUp())
        {
            _output.MarkComplete();
        }

        _output.Dispose();
    }

    private void WriteLeftOut()
    {
        if (Interlocked.Exchange(ref _leftOut, 0) is > 0 and var count)
        {
            _queue.TryAdd(new(_time.GetUtcNow(), LeftOut: count));
        }
    }
}
