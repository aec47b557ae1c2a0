using MailProxy.Proxy.History;

namespace MailProxy.Operations.Audit;

/// <summary>The audit lines of this node, for the command <c>audit</c> and the console. Thread-safe.</summary>
/// <param name="file">Null if a restart may forget them.</param>
internal sealed class AuditTrail(string node, TimeProvider time, AuditFile? file = null) : IDisposable
{
    public const int Most = 10_000;

    private const int LongestText = 1_000;

    private readonly Lock _gate = new();
    private readonly List<AuditLine> _unsaved = [];
    private readonly DateTimeOffset _started = time.GetUtcNow();
    private readonly UnsavedMark? _mark = file is null ? null : new(file.MarkPrefix);
    private Queue<AuditLine>? _lines;

    // Stands for the lines that did not fit into _unsaved.
    private RecordGap? _dropped;

    /// <summary>Why the last lines are not on the disk, or null.</summary>
    public string? Notice { get; private set; }

    public Task AddAsync(string who, IPAddress? client, string command, string result)
    {
        var line = new AuditLine(
            time.GetUtcNow(), node, PrintableText.Of(who), client?.ToString(), PrintableText.Of(command, LongestText), PrintableText.Of(result, LongestText));
        return Task.Run(() => Add(line));
    }

    /// <summary>Returns the newest lines and the gaps among them, the oldest first.</summary>
    public Task<List<AuditLine>> ReadAsync(int limit) => Task.Run(() =>
    {
        lock (_gate)
        {
            return AuditLine.Newest(Lines(), limit);
        }
    });

    /// <summary>Tries again to save what the disk has refused.</summary>
    public void Save()
    {
        lock (_gate)
        {
            if (file is null || _unsaved.Count == 0)
            {
                return;
            }

            try
            {
                file.Append(_dropped is { Until: { } end } ? [.. _unsaved, AuditLine.Of(_dropped, node, end)] : _unsaved);
                _unsaved.Clear();
                (_dropped, Notice) = (null, null);
                _mark!.DeleteAbandoned();
                _mark.Clear();
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                Notice = $"the audit is not saved (Admin:AuditFile): {exception.Message}";
                _mark!.Set(_unsaved[0].Time);
            }
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            Save();
            _mark?.Dispose();
        }
    }

    private void Add(AuditLine line)
    {
        lock (_gate)
        {
            var lines = Lines();
            lines.Enqueue(line);
            while (lines.Count > Most)
            {
                lines.Dequeue();
            }

            if (_unsaved.Count >= Most)
            {
                _dropped = new(GapCause.Dropped, _dropped?.From ?? line.Time, line.Time) { Count = (_dropped?.Count ?? 0) + 1 };
            }
            else if (file is not null)
            {
                _unsaved.Add(line);
            }

            Save();
        }
    }

    // The file is read when it is first needed, so that it does not delay the start.
    private Queue<AuditLine> Lines()
    {
        if (_lines is not null)
        {
            return _lines;
        }

        _lines = new(ReadEarlier());
        if (_mark?.FindAbandoned() is { } since)
        {
            var gap = AuditLine.Of(new(GapCause.Interrupted, since, _started), node, _started);
            _lines.Enqueue(gap);
            _unsaved.Add(gap);
        }

        return _lines;
    }

    private List<AuditLine> ReadEarlier()
    {
        try
        {
            return file is null ? [AuditLine.Of(new(GapCause.NotKept, null, _started), node, _started)] : [.. file.Read(node, _started).TakeLast(Most)];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            Notice = $"the earlier audit cannot be read (Admin:AuditFile): {exception.Message}";
            return [AuditLine.Of(new(GapCause.Unreadable, null, _started) { Detail = exception.Message }, node, _started)];
        }
    }
}
