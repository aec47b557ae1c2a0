namespace MailProxy.Transport.Tls;

/// <summary>
/// Reports that the content of files has changed. Two checks in a row must find the same new content, so that a file is not read while it is written.
/// It polls, because inotify misses a symbolic link that Kubernetes replaces.
/// </summary>
public sealed class FileFollower : IDisposable
{
    private readonly Lock _gate = new();
    private readonly Func<IEnumerable<string>> _paths;
    private readonly Action _changed;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private string _reported;
    private string _seen;
    private DateTimeOffset? _again;

    /// <param name="paths">Returns the files, whose present content counts as known. A file that appears or disappears counts as changed.</param>
    /// <param name="within">The longest time between a change and its report.</param>
    /// <param name="changed">Called on a timer's thread, so it must not throw.</param>
    public FileFollower(Func<IEnumerable<string>> paths, TimeSpan within, Action changed, TimeProvider time)
    {
        (_paths, _changed, _time) = (paths, changed, time);
        _reported = _seen = TlsFileDigest.Of(paths());
        _timer = time.CreateTimer(static self => ((FileFollower)self!).Check(), this, within / 2, within / 2);
    }

    /// <summary>Counts the present content as known, because the caller is about to read it. Returns true if it was not known.</summary>
    public bool Acknowledge()
    {
        lock (_gate)
        {
            var before = _reported;
            _reported = _seen = TlsFileDigest.Of(_paths());
            return before != _reported;
        }
    }

    /// <summary>Reports the files at this time even if they have not changed. Null cancels that.</summary>
    public void ReportAgainAt(DateTimeOffset? when)
    {
        lock (_gate)
        {
            _again = when;
        }
    }

    public void Dispose() => _timer.Dispose();

    private void Check()
    {
        lock (_gate)
        {
            var before = _seen;
            _seen = TlsFileDigest.Of(_paths());
            var isDue = _seen != _reported || _again <= _time.GetUtcNow();
            if (_seen != before || !isDue)
            {
                return;
            }

            (_reported, _again) = (_seen, null);
        }

        _changed();
    }
}
