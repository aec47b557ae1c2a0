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

    // A command waits 5 s for a proxy's answer.
    private static readonly TimeSpan LongestSearch = TimeSpan.FromSeconds(3);

    private readonly HistoryFiles _files;
    private readonly DroppingQueue<Entry> _queue;
    private readonly TimeProvider _time;
    private readonly ITimer _counting;
    private long _leftOut;

    public MailHistory(HistoryOptions options, string node, TimeProvider time)
    {
        (_files, _time) = (new(options, node), time);
        _queue = new("mail history", new Lines(_files), MostWaiting, Portion, Gathering);
        _counting = time.CreateTimer(_ => WriteLeftOut(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Why the history cannot be written, or null.</summary>
    public string? Notice => _queue.Trouble.Problem is { } problem ? $"mail history: {problem}" : null;

    /// <summary>The number of records dropped in the latest trouble, if it ended less than 15 minutes ago.</summary>
    public long DroppedLately => _queue.DroppedLately;

    public void Add(MailRecord record) => _queue.TryAdd(new(record, record.Time, 0));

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
    /// <exception cref="IOException">A file cannot be read.</exception>
    public FoundMail Search(MailQuery query)
    {
        query = query.Plain();
        var leftOut = query.Includes(_time.GetUtcNow()) ? Volatile.Read(ref _leftOut) : 0;
        var (found, began, buffer) = (new List<MailRecord>(), _time.GetTimestamp(), GC.AllocateUninitializedArray<byte>(HistoryFiles.LargestFile));
        var needle = Encoding.UTF8.GetBytes(new[] { query.MessageId, query.To, query.From }.OrderBy(text => text?[0] == '@')
            .FirstOrDefault(text => text is not (null or MailQuery.Bounces)) ?? "\t");
        var (files, reached) = (_files.List().ConvertAll(one => one.File), (DateTimeOffset?)null);
        foreach (var file in files.Where(file => !(file.LastWriteTimeUtc.AddMinutes(1) < query.Since)).TakeWhile(_ => found.Count <= query.Limit))
        {
            if (_time.GetElapsedTime(began) > LongestSearch)
            {
                return new(found, reached, HasMore: true) { LeftOut = leftOut };
            }

            var lines = Read(file, buffer);
            Search(lines, needle, query, found);
            leftOut += HistoryLine.CountLeftOut(lines, query);
            reached = HistoryLine.TimeOf(lines) ?? reached;
        }

        var oldest = Enumerable.Reverse(files).Select(file => HistoryLine.TimeOf(Read(file, buffer.AsSpan(0, 16)))).FirstOrDefault(time => time is not null);
        return new([.. found.Take(query.Limit)], oldest, found.Count > query.Limit) { LeftOut = leftOut };
    }

    public void Dispose()
    {
        _counting.Dispose();
        WriteLeftOut();
        _queue.Dispose();
    }

    private void WriteLeftOut()
    {
        if (Interlocked.Exchange(ref _leftOut, 0) is > 0 and var count)
        {
            _queue.TryAdd(new(null, _time.GetUtcNow(), count));
        }
    }

    private static void Search(ReadOnlySpan<byte> lines, byte[] needle, MailQuery query, List<MailRecord> found)
    {
        lines = lines[..(lines.LastIndexOf((byte)'\n') + 1)];
        while (found.Count <= query.Limit && lines.LastIndexOf(needle) is >= 0 and var at)
        {
            var start = lines[..at].LastIndexOf((byte)'\n') + 1;
            var line = lines[start..(at + lines[at..].IndexOf((byte)'\n'))];
            if (HistoryLine.TimeOf(line) is { } time && query.Includes(time) && HistoryLine.Read(line) is { } record && query.Matches(record))
            {
                found.Add(record);
            }

            lines = lines[..start];
        }
    }

    private static Span<byte> Read(FileInfo file, Span<byte> buffer)
    {
        try
        {
            using var stream = new FileStream(file.FullName, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
            return buffer[..stream.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false)];
        }
        catch (Exception exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            // The file was the oldest, and has just made room.
            return [];
        }
    }

    /// <param name="Record">Null for a line that only counts refusals.</param>
    private readonly record struct Entry(MailRecord? Record, DateTimeOffset Time, long LeftOut);

    private sealed class Lines(HistoryFiles files) : ILineOutput<Entry>
    {
        private readonly ArrayBufferWriter<byte> _batch = new();

        public void Add(Entry line)
        {
            if (line.Record is { } record)
            {
                HistoryLine.Write(_batch, record);
            }
            else
            {
                HistoryLine.WriteLeftOut(_batch, line.Time, line.LeftOut);
            }
        }

        public void AddGap(long count, string? problem)
        {
            // The gap is told by DroppedLately, and the log still has these recipients.
        }

        public string? Flush()
        {
            try
            {
                if (_batch.WrittenCount > 0)
                {
                    files.Append(_batch.WrittenSpan);
                    _batch.ResetWrittenCount();
                }

                return null;
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                return exception.Message;
            }
        }
    }
}
