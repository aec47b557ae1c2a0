namespace MailProxy.Proxy.Submission;

/// <summary>
/// Remembers which SMTP extensions the stores have. A client asks for extensions only before login. At that time it is not known who will take the client's
/// mail: the proxy itself or a store. So the proxy offers an extension only if the proxy and all stores support it.
/// </summary>
internal sealed class LearntMailExtensions
{
    // The maximum number of stores that are remembered. This is more than any real cluster has.
    private const int MostStores = 10_000;

    private readonly ConcurrentDictionary<string, MailExtensions> _byStore = new(StringComparer.Ordinal);
    private readonly Lock _gate = new();
    private volatile int _common = (int)MailExtensions.All;

    public MailExtensions Common => (MailExtensions)_common;

    /// <summary>Records the extensions from a store's reply to EHLO. Thread-safe.</summary>
    public void Learn(string store, SmtpExtensions offers)
    {
        var has = (offers.Has("SMTPUTF8") ? MailExtensions.Utf8 : 0) | (offers.Has("DSN") ? MailExtensions.Dsn : 0)
            | (offers.Has("CHUNKING") ? MailExtensions.Chunking : 0);
        if (_byStore.TryGetValue(store, out var known) ? known == has : _byStore.Count >= MostStores)
        {
            return;
        }

        lock (_gate)
        {
            _byStore[store] = has;
            _common = (int)_byStore.Values.Aggregate(MailExtensions.All, (all, one) => all & one);
        }
    }
}

/// <summary>SMTP extensions that the proxy itself has, and that a user's store may lack.</summary>
[Flags]
internal enum MailExtensions
{
    None = 0,

    /// <summary>SMTPUTF8 (RFC 6531).</summary>
    Utf8 = 1,

    /// <summary>DSN (RFC 3461).</summary>
    Dsn = 2,

    /// <summary>CHUNKING (RFC 3030).</summary>
    Chunking = 4,

    All = Utf8 | Dsn | Chunking,
}
