namespace MailProxy.Directory.Providers.File;

/// <summary>
/// Holds the version of the users' file that is in use. If a newer version has errors and cannot be used, this class also holds those errors.
/// </summary>
/// <param name="read">The version that was already read to check the configuration, or null if the file has not been read yet.</param>
internal sealed class CurrentFile(string path, string defaultDomain, string delimiters, UserFile? read, ILogger logger, TimeProvider time)
{
    /// <summary>
    /// For this long after a modification, the file is read again even if its time stamp is unchanged. Some file systems (FAT) store times in steps of two
    /// seconds, so two changes may have the same time stamp.
    /// </summary>
    private static readonly TimeSpan StampDoubt = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Some editors write a file in several steps, and leave it incomplete for a moment. Errors in a new version are logged only if they last longer than this
    /// time. Errors in the first version of the file are logged at once.
    /// </summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    // One log line lists at most this many errors. The command 'mailproxy check' lists all errors.
    private const int ErrorsTold = 20;

    private readonly Lock _gate = new();
    private UserFile? _read = read;
    private FileStamp? _stamp;
    private byte[]? _digest;
    private string[] _wrong = [];
    private long _wrongSince;
    private bool _told;
    private volatile UserTable? _table;
    private long _version;
    private volatile string? _problem = $"'{path}' has not been read yet";

    /// <summary>The users of the version that is in use. Null until a version without errors has been read.</summary>
    public UserTable? Table => _table;

    public long Version => Volatile.Read(ref _version);

    /// <summary>The reason why the newest version is not used, as one sentence, or null if it is used.</summary>
    public string? Problem => _problem;

    /// <summary>
    /// Reads the file if it has changed, and begins to use it if it has no errors. The method does not throw, even if the file is invalid or cannot be read.
    /// </summary>
    public void Check()
    {
        lock (_gate)
        {
            using var content = FileContent.Open(path);
            if (content.Stream is null)
            {
                (_digest, _stamp) = (null, null);
                Refuse([content.Problem]);
            }
            else if (content.Stamp != _stamp)
            {
                try
                {
                    Judge(content.Stream, content.Stamp);
                    _stamp = content.Stamp is { } stamp && time.GetUtcNow().UtcDateTime - stamp.Written > StampDoubt ? stamp : null;
                }
                catch (Exception exception) when (FileContent.IsOfFile(exception))
                {
                    (_digest, _stamp) = (null, null);
                    Refuse([FileContent.ProblemOf(path, exception)]);
                }
            }

            _read = null;
            TellInTime();
        }
    }

    private void Judge(Stream stream, FileStamp? stamp)
    {
        // The content may be the same although the time stamp has changed. Comparing digests is much faster than parsing all users again.
        if (_digest is not null && UserFile.DigestOf(stream).AsSpan().SequenceEqual(_digest))
        {
            return;
        }

        stream.Position = 0;
        var file = _read is { } known && known.Stamp == stamp ? known : UserFile.Parse(stream, defaultDomain, delimiters);
        _digest = file.Digest;
        if (file.Table is not { } table)
        {
            Refuse([.. file.Errors.Select(error => error.ToString())]);
            return;
        }

        _table = table;
        Interlocked.Increment(ref _version);
        _problem = null;
        _wrong = [];
        FileDirectoryLog.Loaded(logger, path, table.UserCount, table.GroupCount, table.DomainCount);
    }

    private void Refuse(string[] errors)
    {
        if (errors.AsSpan().SequenceEqual(_wrong))
        {
            return;
        }

        if (_wrong.Length == 0)
        {
            _wrongSince = time.GetTimestamp();
        }

        (_wrong, _told) = (errors, false);
        var more = errors.Length == 1 ? "" : $" (and {errors.Length - 1} more)";
        _problem = _table is null ? $"'{path}': {errors[0]}{more}" : $"'{path}' has errors, the previous version stays in use: {errors[0]}{more}";
    }

    private void TellInTime()
    {
        if (_wrong.Length == 0 || _told || (_table is not null && time.GetElapsedTime(_wrongSince) < Grace))
        {
            return;
        }

        _told = true;
        FileDirectoryLog.Refused(
            logger, path, _table is null ? "no user can log in" : "the previous version stays in use", string.Join("; ", _wrong.Take(ErrorsTold)),
            _wrong.Length);
    }
}
