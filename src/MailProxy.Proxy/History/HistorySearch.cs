namespace MailProxy.Proxy.History;

/// <summary>One search of a node's history. It finds the records, and the times for which the files cannot tell.</summary>
internal sealed class HistorySearch
{
    // A command waits 5 s for a proxy's answer.
    private static readonly TimeSpan LongestSearch = TimeSpan.FromSeconds(3);

    private const int MostGaps = 100;

    private readonly MailQuery _query;
    private readonly byte[] _needle;
    private readonly long _written;
    private readonly List<(long Number, FileInfo File)> _files;
    private readonly List<MailRecord> _found = [];
    private readonly List<RecordGap> _gaps = [];
    private long _leftOut;

    /// <exception cref="IOException">The folder cannot be read.</exception>
    public HistorySearch(HistoryFiles files, MailQuery query)
    {
        _query = query.Plain();
        _needle = Encoding.UTF8.GetBytes(new[] { _query.MessageId, _query.To, _query.From }.OrderBy(text => text?[0] == '@')
            .FirstOrDefault(text => text is not (null or MailQuery.Bounces)) ?? "\t");

        // The number is read first, because a file that is begun after the listing would look deleted.
        _written = files.Written;
        _files = files.List();
    }

    /// <summary>Adds a gap, if it concerns the searched time.</summary>
    public void Add(RecordGap gap)
    {
        if (!_query.Overlaps(gap))
        {
            return;
        }

        // Beyond the limit, one gap of each cause grows to cover the others.
        var same = _gaps.Count < MostGaps ? -1 : _gaps.FindLastIndex(other => other.Cause == gap.Cause);
        if (same < 0)
        {
            _gaps.Add(gap);
            return;
        }

        var known = _gaps[same];
        _gaps[same] = known with
        {
            From = gap.From is null || gap.From < known.From ? gap.From : known.From,
            Until = gap.Until is null || gap.Until > known.Until ? gap.Until : known.Until,
            Count = known.Count + gap.Count,
        };
    }

    /// <summary>Reads the files, the newest first.</summary>
    /// <param name="began">The timestamp from which the time limit counts.</param>
    public FoundMail Run(TimeProvider time, long began)
    {
        var buffer = GC.AllocateUninitializedArray<byte>(HistoryFiles.LargestFile);
        for (var index = 0; index < _files.Count && _found.Count <= _query.Limit; index++)
        {
            if (_files[index].File.LastWriteTimeUtc.AddMinutes(1) < _query.Since)
            {
                continue;
            }

            if (time.GetElapsedTime(began) > LongestSearch)
            {
                var reached = StartOfNewer(index);
                Add(new(GapCause.NotSearched, null, reached));
                return Result(reached, hasMore: true);
            }

            Search(index, buffer);
        }

        return Result(StartOfNewer(_files.Count), _found.Count > _query.Limit);
    }

    private FoundMail Result(DateTimeOffset? knownSince, bool hasMore)
    {
        FindDeleted();

        // What is older than the last record that fits into the answer is left out anyway.
        DateTimeOffset? cut = _found.Count > _query.Limit ? _found[_query.Limit].Time : null;
        var gaps = _gaps.Where(gap => !(gap.Until < cut)).OrderBy(gap => gap.From);
        return new([.. _found.Take(_query.Limit)], knownSince, hasMore) { LeftOut = _leftOut, Gaps = [.. gaps] };
    }

    private void FindDeleted()
    {
        var expected = _written;
        for (var index = 0; index < _files.Count; index++)
        {
            if (_files[index].Number < expected)
            {
                Add(new(GapCause.Deleted, EndOfOlder(index - 1), StartOfNewer(index)));
            }

            expected = _files[index].Number - 1;
        }

        // The oldest files make room for new ones. That is a gap only for somebody who asks for their time.
        if (expected > 0 && StartOfNewer(_files.Count) is var oldest && (oldest is null || _query.Since < oldest || _query.Until < oldest))
        {
            Add(new(GapCause.Deleted, null, oldest));
        }
    }

    private void Search(int index, byte[] buffer)
    {
        var file = _files[index].File;
        try
        {
            var lines = HistoryFiles.Read(file, buffer);
            FindRecords(lines);
            Inspect(lines, index);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            var cause = exception is FileNotFoundException or DirectoryNotFoundException ? GapCause.Deleted : GapCause.Unreadable;
            Add(new(cause, EndOfOlder(index), StartOfNewer(index)) { Detail = exception.Message });
        }
    }

    private void FindRecords(ReadOnlySpan<byte> lines)
    {
        lines = lines[..(lines.LastIndexOf((byte)'\n') + 1)];
        while (_found.Count <= _query.Limit && lines.LastIndexOf(_needle) is >= 0 and var at)
        {
            var start = lines[..at].LastIndexOf((byte)'\n') + 1;
            var line = lines[start..(at + lines[at..].IndexOf((byte)'\n'))];
            if (HistoryLine.TimeOf(line) is { } time && _query.Includes(time) && HistoryLine.Read(line) is { } record && _query.Matches(record))
            {
                _found.Add(record);
            }

            lines = lines[..start];
        }
    }

    // Looks at each line, because damage may have taken just what the search looks for.
    private void Inspect(ReadOnlySpan<byte> lines, int index)
    {
        var lastGood = ReadOnlySpan<byte>.Empty;
        var isDamaged = false;
        while (lines.IndexOf((byte)'\n') is >= 0 and var end)
        {
            var line = lines[..end];
            lines = lines[(end + 1)..];
            if (!HistoryLine.IsRecord(line) && !TryTakeNote(line))
            {
                isDamaged = true;
                continue;
            }

            if (isDamaged)
            {
                AddDamage(index, lastGood, HistoryLine.TimeOf(line));
                isDamaged = false;
            }

            lastGood = line;
        }

        // The file that is being written may end in half a line for a moment.
        var isBeingWritten = _written > 0 && _files[index].Number >= _written;
        if (isDamaged || (!lines.IsEmpty && !isBeingWritten))
        {
            AddDamage(index, lastGood, StartOfNewer(index));
        }
    }

    // Returns false unless the line tells of a gap, or counts refusals.
    private bool TryTakeNote(ReadOnlySpan<byte> line)
    {
        if (HistoryLine.ReadGap(line) is { } gap)
        {
            Add(gap);
            return true;
        }

        if (HistoryLine.TimeOf(line) is not { } time || HistoryLine.ReadLeftOut(line) is not { } count)
        {
            return false;
        }

        _leftOut += _query.Includes(time) ? count : 0;
        return true;
    }

    private void AddDamage(int index, ReadOnlySpan<byte> lastGood, DateTimeOffset? until) =>
        Add(new(GapCause.Damaged, HistoryLine.TimeOf(lastGood) ?? EndOfOlder(index), until) { Detail = _files[index].File.Name });

    private DateTimeOffset? EndOfOlder(int index) =>
        _files.Skip(index + 1).Select(one => HistoryFiles.LastTimeOf(one.File)).FirstOrDefault(time => time is not null);

    private DateTimeOffset? StartOfNewer(int index) =>
        _files.Take(index).Reverse().Select(one => HistoryFiles.FirstTimeOf(one.File)).FirstOrDefault(time => time is not null);
}
