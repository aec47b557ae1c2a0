namespace MailProxy.Operations.Audit;

/// <summary>The audit lines of this node, for the command <c>audit</c> and the console. Thread-safe.</summary>
/// <param name="file">Null if a restart may forget them.</param>
internal sealed class AuditTrail(string node, TimeProvider time, AuditFile? file = null)
{
    public const int Most = 10_000;

    private const int LongestText = 1_000;

    private readonly Lock _gate = new();
    private readonly List<AuditLine> _unsaved = [];
    private Queue<AuditLine>? _lines;

    /// <summary>Why the last lines are not on the disk, or null.</summary>
    public string? Notice { get; private set; }

    public Task AddAsync(string who, IPAddress? client, string command, string result)
    {
        var line = new AuditLine(
            time.GetUtcNow(), node, PrintableText.Of(who), client?.ToString(), PrintableText.Of(command, LongestText), PrintableText.Of(result, LongestText));
        return Task.Run(() => Add(line));
    }

    /// <summary>Returns the newest lines, the oldest first.</summary>
    public Task<List<AuditLine>> ReadAsync(int limit) => Task.Run(() =>
    {
        lock (_gate)
        {
            return Lines().TakeLast(limit).ToList();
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
                file.Append(_unsaved);
                _unsaved.Clear();
                Notice = null;
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                Notice = $"the audit is not saved (Admin:AuditFile): {exception.Message}";
            }
        }
    }

    private void Add(AuditLine line)
    {
        lock (_gate)
        {
            var lines = Lines();
            lines.Enqueue(line);
            if (lines.Count > Most)
            {
                lines.Dequeue();
            }

            if (file is not null && _unsaved.Count < Most)
            {
                _unsaved.Add(line);
            }

            Save();
        }
    }

    // The file is read when it is first needed, so that it does not delay the start.
    private Queue<AuditLine> Lines()
    {
        try
        {
            return _lines ??= new(file?.Read().TakeLast(Most) ?? []);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            Notice = $"the earlier audit cannot be read (Admin:AuditFile): {exception.Message}";
            return _lines = [];
        }
    }
}
