namespace MailProxy.Transport.Tls;

/// <summary>The content of a key file. The file is read again when it changes. If the new content is invalid, the old content stays in use.</summary>
/// <typeparam name="T">
/// The type of the content. An object of this type must stay usable after the file has changed, because callers may still hold it.
/// </typeparam>
public sealed class FollowedFile<T> : IDisposable
    where T : class
{
    private readonly Lock _gate = new();
    private readonly IReadOnlyList<string> _paths;
    private readonly Func<T?, T> _load;
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private string _digest;
    private DateTimeOffset? _usableFrom;
    private volatile T _current;
    private volatile string? _refusal;

    /// <summary>Reads the file, and from then on checks it for changes every 30 s.</summary>
    /// <param name="load">Reads the file, and throws <see cref="CertificateFileException"/> if the file is invalid.</param>
    public FollowedFile(string path, Func<string, T> load, ILogger logger, TimeProvider time)
        : this([path], _ => load(path), logger, time)
    {
    }

    /// <summary>Reads several files that belong together, and reloads them when one changes.</summary>
    /// <param name="load">Reads the files. Its argument is the content in use, or null on the first call.</param>
    public FollowedFile(IReadOnlyList<string> paths, Func<T?, T> load, ILogger logger, TimeProvider time)
    {
        (_paths, _load, _logger, _time) = (paths, load, logger, time);

        // The digest is computed before the file is loaded. If the file changes while it is loaded, the next check then notices the change.
        _digest = TlsFileDigest.Of(paths);
        _current = load(null);
        _timer = time.CreateTimer(static self => ((FollowedFile<T>)self!).Check(isForced: false), this, ServerTlsFiles.Interval, ServerTlsFiles.Interval);
    }

    /// <summary>The last valid content.</summary>
    public T Current => _current;

    /// <summary>A sentence that says why the file's latest content was rejected; null if it was accepted.</summary>
    public string? Refusal => _refusal;

    /// <summary>Reads the file immediately, even if it has not changed. An invalid file is logged and causes no exception.</summary>
    public void Reload() => Check(isForced: true);

    /// <summary>Stops checking. <see cref="Current"/> stays valid.</summary>
    public void Dispose() => _timer.Dispose();

    private void Check(bool isForced)
    {
        lock (_gate)
        {
            var digest = TlsFileDigest.Of(_paths);
            var isNew = digest != _digest || _usableFrom <= _time.GetUtcNow();
            if (!isNew && !isForced)
            {
                return;
            }

            _digest = digest;
            _refusal = TlsReload.Try(() => Load(isNew), _refusal, _logger, out _usableFrom);
        }
    }

    private void Load(bool isNew)
    {
        _current = _load(_current);
        if (isNew)
        {
            TlsLog.KeysReloaded(_logger, string.Join(", ", _paths));
        }
    }
}
