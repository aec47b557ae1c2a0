namespace MailProxy.Directory.Pipeline.Access;

/// <summary>
/// Follows the file of blocked networks. A missing file blocks nobody, and one that cannot be read leaves the list as it is. Other files are followed by their
/// content, and read when they have stopped changing. This one is too large for that, and changes all the time during an attack. Thread-safe.
/// </summary>
public sealed class BlockedNetworks : IDisposable
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1.5);

    private readonly Lock _gate = new();
    private readonly ILogger _logger;
    private readonly ITimer _timer;
    private volatile string _path;
    private volatile BlockList _list = BlockList.Empty;
    private volatile string? _notice;
    private (long Length, DateTime Written)? _read;
    private bool _lacksLastLine;

    public BlockedNetworks(string path, ILogger logger, TimeProvider time)
    {
        (_path, _logger) = (path, logger);
        Follow(isAsked: true);
        _timer = time.CreateTimer(_ => Follow(isAsked: false), null, Interval, Interval);
    }

    /// <summary>What is wrong with the file, without a full stop; null if nothing is.</summary>
    public string? Notice => _notice;

    /// <summary>Returns the entry that blocks a client, with its place in the file, or null. The caller exempts trusted peers.</summary>
    public string? EntryOf(IPAddress? client) =>
        client is not null && _list.Find(client) is var (network, line) ? $"{network} in line {line} of {_path}" : null;

    /// <summary>Reads a file now, and follows it from then on. An empty path blocks nobody.</summary>
    public void Use(string path)
    {
        _path = path;
        Follow(isAsked: true);
    }

    public void Dispose() => _timer.Dispose();

    private void Follow(bool isAsked)
    {
        lock (_gate)
        {
            string? problem;
            try
            {
                Read(isAsked);
                problem = _list.Skipped.Summary;
            }
            catch (Exception exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
            {
                (_list, _read, problem) = (BlockList.Empty, null, null);
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                problem = $"it cannot be read, so the list stays as it was: {exception.Message.TrimEnd('.')}";
            }

            var notice = problem is null ? null : $"{_path}: {problem}";
            if (notice is not null && notice != _notice)
            {
                _logger.LogWarning("Blocked networks: {Problem}", notice);
            }

            _notice = notice;
        }
    }

    private void Read(bool isAsked)
    {
        // Most proxies have no such file, and an exception at each look would be slow.
        if (_read is null && !Path.Exists(_path))
        {
            return;
        }

        using var file = _path.Length == 0
            ? throw new FileNotFoundException()
            : new FileStream(_path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        var stamp = (file.Length, File.GetLastWriteTimeUtc(file.SafeFileHandle));
        var isAtRest = stamp == _read;
        if (isAtRest && !_lacksLastLine && !isAsked)
        {
            return;
        }

        // A last line without its end may still be written: 192.0.2.1 could become 192.0.2.19.
        using var reader = new StreamReader(file);
        var text = reader.ReadToEnd().AsMemory();
        var whole = isAtRest || isAsked ? text : text[..(text.Span.LastIndexOfAny('\r', '\n') + 1)];
        (_list, _read, _lacksLastLine) = (new BlockList(LinesOf(whole.ToString())), stamp, whole.Length < text.Length);
        _logger.LogInformation("Blocked networks: {Path} has {Count} entries", _path, _list.Count);
    }

    private static IEnumerable<string> LinesOf(string text)
    {
        using var reader = new StringReader(text);
        while (reader.ReadLine() is { } line)
        {
            yield return line;
        }
    }
}
