namespace MailProxy.Store.Moves;

/// <summary>Counts a store's users and octets. Counting reads every message's row, so its result is used for a hundred times as long as it took.</summary>
internal sealed class StoreCensus(StoreEngine engine, TimeProvider time, CancellationToken stop)
{
    private const int PageUsers = 1_000;
    private const int Rest = 100;

    private readonly Lock _gate = new();
    private Task<StoreTotals>? _counting;
    private Task<StoreTotals>? _last;
    private long _goodUntil;

    /// <summary>Completes when no count is running.</summary>
    public Task Idle => (Task?)_counting ?? Task.CompletedTask;

    /// <summary>While a new count of a large store runs, returns the last one.</summary>
    public async Task<StoreTotals> ReadAsync(CancellationToken cancellationToken)
    {
        Task<StoreTotals> counting;
        lock (_gate)
        {
            if (_counting is null || (_counting.IsCompleted && time.GetTimestamp() > _goodUntil))
            {
                (_last, _counting) = (_counting is { IsCompletedSuccessfully: true } ? _counting : null, Task.Run(Count, stop));
            }

            counting = _counting;
        }

        await Task.WhenAny(counting, Task.Delay(TimeSpan.FromSeconds(1), time, cancellationToken));
        var totals = await (counting.IsCompleted ? counting : _last ?? counting).WaitAsync(cancellationToken);
        return totals with { FreeOctets = engine.Moves.FreeOctets };
    }

    private StoreTotals Count()
    {
        var (began, after, isLast, users, octets) = (time.GetTimestamp(), "", false, 0L, 0L);
        while (!isLast)
        {
            (var page, isLast) = engine.Moves.UserList.Read(after, PageUsers, withSizes: true, stop);
            (after, users, octets) = (page.Count == 0 ? after : page[^1].User, users + page.Count, octets + page.Sum(user => user.Octets));
        }

        long old = 0;
        foreach (var user in engine.Moves.UserList.LeftBehind(""))
        {
            stop.ThrowIfCancellationRequested();
            old += engine.Moves.UserList.Weigh(user).Octets;
        }

        _goodUntil = began + ((time.GetTimestamp() - began) * Rest);
        return new(users, octets, null, old);
    }
}
