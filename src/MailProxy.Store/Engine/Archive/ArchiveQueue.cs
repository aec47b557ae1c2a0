namespace MailProxy.Store.Engine.Archive;

/// <summary>
/// Works through the archive's entries that wait for one kind of work: their upload, or their deletion. An entry whose work is refused moves to a second list,
/// so that it holds up no other entry. That list is tried again with a growing pause.
/// </summary>
/// <param name="kind">The first octet of the keys of the waiting entries.</param>
/// <param name="refusedKind">The first octet of the keys of the refused entries.</param>
/// <param name="verb">What is done with an entry, for the log: "uploaded" or "deleted".</param>
internal sealed class ArchiveQueue(StoreParts parts, byte kind, byte refusedKind, string verb, TimeSpan longestPause)
{
    // The maximum number of entries that are worked on in parallel.
    private const int Together = 32;

    // The maximum number of refused entries that one round tries again, so that new entries need not wait for all of them.
    private const int RetriedInRound = 16 * Together;

    // The maximum number of entries that the log names again at each retry.
    private const int NamedAgain = 20;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMinutes(1);

    // The entries at which the last round stopped, in the two lists. Null is the start of a list.
    private ArchiveEntry? _position;
    private ArchiveEntry? _retryPosition;

    // An error such as a reset connection may be the fault of the service or of one object. It counts as the object's fault if the service has since taken
    // another object, and the error comes again. These are the keys of the last entry with such an error, and of the last one before a success.
    private byte[] _lastFailed = [];
    private byte[] _lastSuspect = [];

    private TimeSpan _pause = FirstPause;
    private DateTimeOffset _retryAt = DateTimeOffset.MinValue;
    private int _named;

    /// <summary>Does an entry's work at the bucket. Returns the change that records the work.</summary>
    /// <exception cref="IOException">The work has failed.</exception>
    public delegate Task<Action<CommitGroup>> Work(ArchiveEntry entry);

    public bool HasRefused => parts.Archive.Page(refusedKind, null, 1).Count > 0;

    /// <summary>Works on the entries up to a time. Returns an error if the service has failed, otherwise null.</summary>
    /// <param name="until">The time in milliseconds since 1970.</param>
    public async Task<string?> RunAsync(Work work, long until, CancellationToken stop)
    {
        if (!HasRefused)
        {
            (_pause, _retryAt, _retryPosition) = (FirstPause, parts.Time.GetUtcNow() + FirstPause, null);
        }

        var problem = await RunWaitingAsync(work, until, stop);
        if (parts.Time.GetUtcNow() >= _retryAt)
        {
            await RetryAsync(work, until, stop);
        }

        return problem;
    }

    private async Task<string?> RunWaitingAsync(Work work, long until, CancellationToken stop)
    {
        string? problem = null;
        for (var hasSeenStart = _position is null; ;)
        {
            var entries = parts.Archive.Page(kind, _position, Together).FindAll(entry => entry.Time <= until);
            _position = entries.LastOrDefault();
            if (entries.Count == 0)
            {
                if (hasSeenStart)
                {
                    _lastSuspect = problem is null ? [] : _lastSuspect;
                    return problem;
                }

                hasSeenStart = true;
                continue;
            }

            var results = await Task.WhenAll(entries.Select(entry => TryAsync(work, entry)));
            var refused = results.Where(IsRefused).ToList();
            var failed = results.Where(result => result.Error is not null).Except(refused).ToList();
            await RecordAsync(results, kind, group => refused.ForEach(result => Move(group, result.Entry, kind, refusedKind)), stop);
            refused.ForEach(Name);
            if (failed is [.., var last])
            {
                (_lastFailed, problem) = (last.Entry.TimeKey(kind), $"{last.Entry.Id} of {last.Entry.User} is not {verb}: {last.Error!.Message}");
            }

            if (Array.Exists(results, result => result.Error is null))
            {
                _lastSuspect = _lastFailed;
            }
            else if (failed.Count > 0)
            {
                // The service seems to be down. The next round goes on behind these entries, in case it is their own fault.
                return problem;
            }
        }
    }

    private async Task RetryAsync(Work work, long until, CancellationToken stop)
    {
        for (var count = 0; count < RetriedInRound; count += Together)
        {
            var entries = parts.Archive.Page(refusedKind, _retryPosition, Together);
            _retryPosition = entries.LastOrDefault();
            if (entries.Count == 0)
            {
                (_pause, _named) = (_pause * 2 < longestPause ? _pause * 2 : longestPause, 0);
                _retryAt = parts.Time.GetUtcNow() + _pause;
                return;
            }

            // An entry is not due any more if Keep has been raised.
            var early = entries.FindAll(entry => entry.Time > until);
            var results = await Task.WhenAll(entries.Except(early).Select(entry => TryAsync(work, entry)));
            await RecordAsync(results, refusedKind, group => early.ForEach(entry => Move(group, entry, refusedKind, kind)), stop);
            foreach (var result in results.Where(result => result.Error is not null && _named++ < NamedAgain))
            {
                Name(result);
            }
        }
    }

    private bool IsRefused(Result result) =>
        result.Error is ArchiveRefusalException || (result.Error is not null && result.Entry.TimeKey(kind).AsSpan().SequenceCompareTo(_lastSuspect) <= 0);

    private async Task<Result> TryAsync(Work work, ArchiveEntry entry)
    {
        try
        {
            return new(entry, parts.Archive.Refresh(entry) is { } whole ? await work(whole) : null, null);
        }
        catch (IOException error)
        {
            return new(entry, null, error);
        }
    }

    // Takes the finished entries off their list.
    private Task<bool> RecordAsync(Result[] results, byte list, Action<CommitGroup> more, CancellationToken stop) => parts.Committer.SubmitAsync(
        group =>
        {
            foreach (var result in results.Where(result => result.Error is null))
            {
                result.Record?.Invoke(group);
                group.SetRow(StoreTable.Archive, result.Entry.TimeKey(list), null);
            }

            more(group);
            return true;
        },
        stop);

    private static void Move(CommitGroup group, ArchiveEntry entry, byte from, byte to)
    {
        group.SetRow(StoreTable.Archive, entry.TimeKey(from), null);
        group.SetRow(StoreTable.Archive, entry.TimeKey(to), []);
    }

    private void Name(Result result) => parts.Logger.LogWarning(
        "The archived message {Id} of {User} is not {Verb}, and is tried again later: {Problem}",
        result.Entry.Id, result.Entry.User, verb, result.Error!.Message);

    private sealed record Result(ArchiveEntry Entry, Action<CommitGroup>? Record, IOException? Error);
}
