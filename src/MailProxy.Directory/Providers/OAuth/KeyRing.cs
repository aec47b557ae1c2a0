namespace MailProxy.Directory.Providers.OAuth;

/// <summary>
/// The issuer's public keys, which are fetched regularly in the background. If a token names an unknown key, the keys are fetched at once. Anybody can make up
/// a key id, so such fetches are limited to one every ten seconds.
/// </summary>
internal sealed class KeyRing(Func<CancellationToken, Task<KeySet>> load, OAuthOptions options, ILogger logger, TimeProvider time) : IAsyncDisposable
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(1);

    // A token with an unknown key causes a fetch of the issuer's keys, but only if this much time has passed since the last fetch. Until the next fetch, even a
    // valid token is refused if its key is new. The user then has to log in again.
    private static readonly TimeSpan UnknownKeyPause = TimeSpan.FromSeconds(10);

    private readonly BackgroundLoop _loop = new();
    private readonly Lock _lock = new();
    private Task? _loading;
    private long _triedAt;
    private long _loadedAt;
    private long _version;
    private int _failures;
    private KeySet? _keys;
    private string? _problem = "the keys were not fetched yet";
    private int _disposed;

    /// <summary>The reason why no token can be verified at the moment, or null if the issuer's keys are known.</summary>
    public string? Unreadiness => Current is null ? Problem : null;

    /// <summary>The reason why the last attempt to fetch the keys failed, or null if it succeeded.</summary>
    public string? Problem => Volatile.Read(ref _problem);

    public long Version => Interlocked.Read(ref _version);

    // The keys in use, or null if there are none or they are too old.
    private KeySet? Current => Volatile.Read(ref _keys) is { } keys && time.GetElapsedTime(Interlocked.Read(ref _loadedAt)) < options.KeepKeys ? keys : null;

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await LoadAsync().WaitAsync(cancellationToken);
        _loop.Start(RefreshAsync);
    }

    /// <summary>Finds the keys that may have signed a token. The keys must fit the token's key id, algorithm and issuer.</summary>
    public async Task<KeyAnswer> FindAsync(string? kid, string algorithm, string? issuer, CancellationToken cancellationToken)
    {
        var keys = Current;
        if (keys?.Knows(kid) != true && time.GetElapsedTime(Interlocked.Read(ref _triedAt)) >= UnknownKeyPause)
        {
            await LoadAsync().WaitAsync(cancellationToken);
            keys = Current;
        }

        if (keys is null)
        {
            return new KeyAnswer([], $"the issuer's keys are not known: {Problem}");
        }

        // Normally, a token with an unknown key is invalid. But if the last fetch of the keys failed, the proxy may have missed a new key. The result is then a
        // temporary error.
        return keys.Knows(kid) || Problem is null
            ? new KeyAnswer(keys.Find(kid, algorithm, issuer))
            : new KeyAnswer([], $"the token's key is not known, and the keys cannot be fetched: {Problem}");
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) == 1)
        {
            return;
        }

        await _loop.DisposeAsync();
        Task? loading;
        lock (_lock)
        {
            loading = _loading;
        }

        await (loading ?? Task.CompletedTask);
    }

    private async Task RefreshAsync()
    {
        while (true)
        {
            await Task.Delay(Pause(), time, _loop.Token);
            await LoadAsync();
        }
    }

    private TimeSpan Pause() => Problem is null
        ? options.Refresh
        : Backoff.After(Math.Max(0, Volatile.Read(ref _failures) - 1), FirstPause, LongestPause, Random.Shared.NextDouble());

    // Fetches the keys. Concurrent callers share one request.
    private Task LoadAsync()
    {
        lock (_lock)
        {
            return _loading is { IsCompleted: false } ? _loading : _loading = Volatile.Read(ref _disposed) == 1 ? Task.CompletedTask : Task.Run(LoadOnceAsync);
        }
    }

    private async Task LoadOnceAsync()
    {
        Interlocked.Exchange(ref _triedAt, time.GetTimestamp());
        try
        {
            var keys = await load(_loop.Token);
            var isNew = !keys.IsSame(Volatile.Read(ref _keys));
            Interlocked.Exchange(ref _loadedAt, time.GetTimestamp());
            Volatile.Write(ref _keys, keys);

            // The version changes after the keys. Otherwise a token with a withdrawn key could be cached as valid under the new version.
            if (isNew)
            {
                Interlocked.Increment(ref _version);
                OAuthLog.Keys(logger, options.Issuer, keys.Count);
            }

            Volatile.Write(ref _failures, 0);
            Volatile.Write(ref _problem, null);
        }
        catch (IssuerFaultException fault)
        {
            Interlocked.Increment(ref _failures);
            Volatile.Write(ref _problem, fault.Message);
            OAuthLog.NoKeys(logger, options.Issuer, Pause().TotalSeconds, fault.Message);
        }
        catch (OperationCanceledException)
        {
            // The key ring was disposed.
        }
    }
}
