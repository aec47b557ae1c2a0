namespace MailProxy.Proxy.History;

/// <summary>Writes the history's queue to its files, and notes there what is missing.</summary>
internal sealed class HistoryOutput(HistoryFiles files, TimeProvider time) : ILineOutput<HistoryEntry>, IDisposable
{
    // Sessions take a record's time before they queue it, so a lost record may be a little older than the last one that was kept.
    private static readonly TimeSpan Disorder = TimeSpan.FromSeconds(1);

    private readonly Lock _marking = new();
    private readonly ArrayBufferWriter<byte> _batch = new();
    private readonly UnsavedMark _mark = new(files.MarkPrefix);
    private readonly DateTimeOffset _started = time.GetUtcNow();
    private DateTimeOffset _last;
    private long _batchTicks;
    private bool _isClosed;

    /// <summary>All earlier records are on the disk, or a gap there tells of them. Thread-safe.</summary>
    public DateTimeOffset WrittenUntil => (Volatile.Read(ref _batchTicks) is > 0 and var ticks ? new(ticks, TimeSpan.Zero) : _started) - Disorder;

    /// <summary>Marks the history as being written. Returns the gap that the last process has left, which must be the first entry.</summary>
    public RecordGap? Open()
    {
        var abandoned = _mark.FindAbandoned();
        _mark.Set(_started);
        if (abandoned is not { } since)
        {
            return null;
        }

        var last = LastWritten() - Disorder;
        return new(GapCause.Interrupted, last > since ? last : since, _started);
    }

    public void Add(HistoryEntry line)
    {
        if (_batch.WrittenCount == 0)
        {
            Volatile.Write(ref _batchTicks, (line.Gap?.From ?? line.Time).UtcTicks);
        }

        _last = line.Time;
        if (line.Record is { } record)
        {
            HistoryLine.Write(_batch, record);
        }
        else if (line.Gap is { } gap)
        {
            HistoryLine.WriteGap(_batch, gap);
        }
        else
        {
            HistoryLine.WriteLeftOut(_batch, line.Time, line.LeftOut);
        }
    }

    public void AddGap(long count, string? problem)
    {
        var now = time.GetUtcNow();
        Add(new(now, Gap: new(GapCause.Dropped, _last - Disorder, now) { Count = count, Detail = problem ?? "" }));
    }

    public string? Flush()
    {
        if (_batch.WrittenCount == 0)
        {
            return null;
        }

        try
        {
            // The folder may have been deleted, and the mark with it.
            WithMark(mark => mark.Set(_started));
            files.Append(_batch.WrittenSpan);
            _batch.ResetWrittenCount();
            WithMark(mark => mark.DeleteAbandoned());
            return null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return exception.Message;
        }
    }

    /// <summary>Call this before disposal if nothing is missing. Otherwise the next process notes a gap.</summary>
    public void MarkComplete() => WithMark(mark => mark.Clear());

    public void Dispose()
    {
        lock (_marking)
        {
            _isClosed = true;
            _mark.Dispose();
        }
    }

    // The queue's thread may still be writing when the history is disposed.
    private void WithMark(Action<UnsavedMark> change)
    {
        lock (_marking)
        {
            if (!_isClosed)
            {
                change(_mark);
            }
        }
    }

    private DateTimeOffset? LastWritten()
    {
        try
        {
            return files.List().Select(one => HistoryFiles.LastTimeOf(one.File)).FirstOrDefault(last => last is not null);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}

/// <summary>One line for the history: a record, a gap, or else a count of refusals.</summary>
internal readonly record struct HistoryEntry(DateTimeOffset Time, MailRecord? Record = null, RecordGap? Gap = null, long LeftOut = 0);
