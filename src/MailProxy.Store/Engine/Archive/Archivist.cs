namespace MailProxy.Store.Engine.Archive;

/// <summary>
/// Uploads archived messages to the archive's bucket, and deletes those that are too old. While the bucket is unavailable, messages wait on the store's disk.
/// </summary>
internal sealed class Archivist : IDisposable
{
    // The maximum number of messages that are uploaded or deleted in parallel.
    private const int Together = 32;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly StoreParts _parts;
    private readonly ArchiveBucket? _bucket;
    private readonly CancellationTokenSource _stop = new();
    private readonly SemaphoreSlim _oneRound = new(1);
    private readonly ITimer _timer;

    /// <exception cref="IOException">The bucket's credentials cannot be read.</exception>
    public Archivist(StoreParts parts)
    {
        _parts = parts;
        _bucket = parts.Options.Archive.Url.Length > 0 ? new(parts.Options.Archive) : null;
        _timer = parts.Base.Time.CreateTimer(state => _ = _oneRound.CurrentCount > 0 ? RunAsync() : null, null, Interval, Interval);
    }

    /// <summary>A problem description for operators if the last run failed, otherwise null.</summary>
    public string? Trouble { get; private set; }

    private ArchiveBucket Bucket => _bucket ?? throw new IOException("Archived messages belong in a bucket, but Store:Archive:Url is not set.");

    /// <summary>Uploads the waiting messages and deletes the expired ones. The task completes normally even if the work fails.</summary>
    public async Task RunAsync()
    {
        await _oneRound.WaitAsync();
        try
        {
            await Task.Run(RoundAsync, _stop.Token);
            Trouble = null;
        }
        catch (Exception error)
        {
            if (Trouble is null && !_stop.IsCancellationRequested)
            {
                Trouble = "The archive is behind; the store's log says why.";
                _parts.Base.Logger.LogWarning("The archive is behind, and its messages wait on this store: {Problem}", error.Message);
            }
        }
        finally
        {
            _oneRound.Release();
        }
    }

    /// <summary>Opens an archived message. Returns null if it has just been deleted.</summary>
    /// <exception cref="IOException">The message cannot be read.</exception>
    public async Task<Stream?> OpenAsync(ArchiveEntry entry, CancellationToken stop)
    {
        // Open the local content first, so that the background cleanup cannot remove it. Then read the entry again, because the message may have just been
        // uploaded or deleted.
        var content = entry.Object.Length == 0 ? _parts.Readers.Open(entry.Link) : null;
        var now = _parts.Archive.Refresh(entry);
        if (now?.Object.Length == 0)
        {
            return content ?? throw new IOException($"The content of link {entry.Link} is missing.");
        }

        await (content?.DisposeAsync() ?? ValueTask.CompletedTask);
        return now is null ? null : await Bucket.GetAsync(now.Object, stop);
    }

    public void Dispose()
    {
        _timer.Dispose();
        _stop.Cancel();
        _oneRound.Wait();
        _bucket?.Dispose();
    }

    private async Task RoundAsync()
    {
        while (_parts.Archive.Oldest(ArchiveEntry.Waiting, Together) is { Count: > 0 } waiting)
        {
            var uploaded = await Task.WhenAll(waiting.Select(UploadAsync));
            await ChangeAsync(uploaded, (group, entry) =>
            {
                group.ReleaseLink(entry.Link);
                group.SetRow(StoreTable.Archive, entry.UserKey, entry.Value);
                group.SetRow(StoreTable.Archive, entry.TimeKey(ArchiveEntry.Waiting), null);
            });
        }

        var keep = _parts.Options.Archive.Keep;
        var limit = keep == TimeSpan.Zero ? 0 : (_parts.Base.Time.GetUtcNow() - keep).ToUnixTimeMilliseconds();
        while (limit > 0 && _parts.Archive.Oldest(ArchiveEntry.ByAge, Together).FindAll(entry => entry.Time <= limit) is { Count: > 0 } old)
        {
            await Task.WhenAll(old.Where(entry => entry.Object.Length > 0).Select(entry => Bucket.DeleteAsync(entry.Object, _stop.Token)));
            await ChangeAsync(old, (group, entry) =>
            {
                if (entry.Object.Length == 0)
                {
                    group.ReleaseLink(entry.Link);
                }

                Array.ForEach([entry.UserKey, entry.TimeKey(ArchiveEntry.ByAge), entry.TimeKey(ArchiveEntry.Waiting)], key =>
                    group.SetRow(StoreTable.Archive, key, null));
            });
        }
    }

    private async Task<ArchiveEntry> UploadAsync(ArchiveEntry entry)
    {
        await using var content = (await OpenAsync(entry, _stop.Token))!;
        return entry with { Object = await Bucket.PutAsync(entry, content, _stop.Token) };
    }

    private Task<bool> ChangeAsync(IEnumerable<ArchiveEntry> entries, Action<CommitGroup, ArchiveEntry> change) => _parts.Committer.SubmitAsync(
        group =>
        {
            entries.ToList().ForEach(entry => change(group, entry));
            return true;
        },
        _stop.Token);
}
