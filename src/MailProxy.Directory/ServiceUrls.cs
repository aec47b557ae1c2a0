namespace MailProxy.Directory;

/// <summary>The URLs of an HTTP service. A URL that failed is tested in the background, so that the node becomes ready again even if nobody logs in.</summary>
/// <param name="probe">Tests a URL and records the result in the URL's object. The function throws only when it is cancelled.</param>
internal sealed class ServiceUrls<T>(IReadOnlyList<T> urls, Func<T, CancellationToken, Task> probe, TimeProvider time) : IAsyncDisposable
    where T : ServiceUrl
{
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _stop = new();
    private Task _probing = Task.CompletedTask;
    private int _disposed;

    /// <summary>The reason why no URL of the service can be used, or null if at least one can.</summary>
    public string? Unreadiness => urls.All(url => url.IsDown) ? Problems : null;

    /// <summary>The problems of the failing URLs, or null if no URL fails. Also null if all URLs are down, because Unreadiness reports that case.</summary>
    public string? Notice => Unreadiness is null ? Problems : null;

    private string? Problems =>
        urls.Where(url => url.Problem is not null).Select(url => $"{url.Name}: {url.Problem}").ToArray() is { Length: > 0 } all ? string.Join("; ", all) : null;

    /// <summary>Tests each URL once. A URL that fails is tested again in the background until it works.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAll(urls.Select(url => probe(url, cancellationToken)));
        _probing = KeepProbingAsync();
    }

    /// <summary>
    /// Returns the URLs for a login, in the order in which they are tried. URLs that are paused after a failure are left out. If all URLs are paused, the
    /// method returns the URL whose pause ends first, so that every login tries at least one URL.
    /// </summary>
    public IReadOnlyList<T> Candidates()
    {
        var due = urls.Where(url => url.IsDue).ToList();
        return due.Count > 0 ? due : [urls.MinBy(url => url.ResumesAt)!];
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) == 0)
        {
            await _stop.CancelAsync();
            await _probing;
            _stop.Dispose();
        }
    }

    private async Task KeepProbingAsync()
    {
        try
        {
            using var timer = new PeriodicTimer(ProbeInterval, time);
            while (await timer.WaitForNextTickAsync(_stop.Token))
            {
                await Task.WhenAll(urls.Where(url => url is { Problem: not null, IsDue: true }).Select(url => probe(url, _stop.Token)));
            }
        }
        catch (OperationCanceledException)
        {
            // The directory was disposed.
        }
    }
}
