namespace MailProxy.Routing;

/// <summary>Applies the locks that reach a proxy by its admin API, and not from Consul. Thread-safe.</summary>
public sealed class ProxyLocks
{
    private readonly Lock _saving = new();
    private readonly Router _router;
    private readonly ILogger _logger;
    private string _file = "";
    private IReadOnlyDictionary<string, string> _saved = DirectLocks.None.Locked;

    internal ProxyLocks(Router router, ILogger logger) => (_router, _logger) = (router, logger);

    /// <summary>The names of the locks in which this proxy differs from Consul.</summary>
    public IReadOnlyList<string> Direct => [.. _router.View.Direct.Locked.Keys.Union(_router.View.Direct.Unlocked.Keys).Order(StringComparer.Ordinal)];

    /// <summary>Reads the locks of before the restart, and saves later ones in the same file.</summary>
    /// <exception cref="IOException">The file exists, and cannot be read.</exception>
    public void KeepIn(string file)
    {
        (_file, _saved) = (file, LockFile.Read(file));
        if (_saved.Count > 0)
        {
            _router.Publish(view => view with { Direct = view.Direct with { Locked = _saved } }, RouteChange.Nobody);
        }

        _router.Changed += _ => TrySave();
    }

    public void Lock(string name, string note) => Change(view => view.Direct.Lock(name, PrintableText.Of(note)));

    /// <summary>Ends a lock that came by the admin API. A lock from Consul stays.</summary>
    public void Drop(string name) => Change(view => view.Direct.Drop(name));

    /// <summary>Ends a lock from Consul. Only a proxy that has lost Consul may do that, because Consul guards the locks.</summary>
    public void Overrule(string name) => Change(view => view.Direct.Unlock(name, view.Locks));

    /// <summary>Saves the locks that Consul lacks, unless the file has them already.</summary>
    /// <exception cref="IOException">They apply, but are not saved.</exception>
    internal void Save()
    {
        lock (_saving)
        {
            var locks = _router.View.Direct.Locked;
            if (locks.Count != _saved.Count || locks.Except(_saved).Any())
            {
                LockFile.Write(_file, locks);
                _saved = locks;
            }
        }
    }

    private void Change(Func<RoutingView, DirectLocks> change) =>
        _router.Publish(view => view with { Direct = change(view) }, RouteChange.Nobody);

    private void TrySave()
    {
        try
        {
            Save();
        }
        catch (IOException exception)
        {
            _logger.LogWarning("The locks that came by the admin API were not saved in {File}: {Problem}", _file, exception.InnerException?.Message);
        }
    }
}
