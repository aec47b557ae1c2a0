namespace MailProxy.Moves.Bulk;

/// <summary>
/// Prevents stores from taking new users until this object is disposed. This is needed to move a slot (group of users), because the command first makes a list
/// of the slot's users. A user who came to the old store after that would be missing from the list, and would not be moved.
/// </summary>
internal sealed class ClosedStores : IAsyncDisposable
{
    // If this command dies, the stores take new users again after this time.
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Renewal = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(10);

    private readonly string _id = $"newcomers-{Guid.NewGuid():N}";
    private readonly CancellationTokenSource _stop = new();
    private readonly MoveContext _context;
    private readonly IReadOnlyList<string> _stores;
    private Task _renewing = Task.CompletedTask;
    private long _renewed;

    private ClosedStores(MoveContext context, IReadOnlyList<string> stores) => (_context, _stores) = (context, stores);

    /// <summary>Closes the stores to new users, so that the list of each store's users stays complete. Only reference stores can be closed.</summary>
    public static async Task<ClosedStores> CloseAsync(MoveContext context, IReadOnlyList<string> stores, CancellationToken stop)
    {
        var closed = new ClosedStores(
            context, [.. stores.Where(store => context.NodeOf(store) is not { } node || StoreKinds.Of(node) == StoreKind.Reference)]);
        try
        {
            await closed.CloseAllAsync(stop);
            closed._renewing = closed.RenewAsync();
            return closed;
        }
        catch
        {
            await closed.DisposeAsync();
            throw;
        }
    }

    /// <exception cref="MoveException">A store has not answered for so long that it may have accepted new users again.</exception>
    public void RequireClosed()
    {
        if (_context.Time.GetElapsedTime(Volatile.Read(ref _renewed)) >= Lease)
        {
            throw new MoveException("A store did not answer for too long and may have taken new users meanwhile. No slot was moved; repeat the command.");
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _renewing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        using var limit = new CancellationTokenSource(StopLimit, _context.Time);
        foreach (var store in _stores)
        {
            try
            {
                await AskAsync(store, client => client.OpenToNewcomersAsync(_id, limit.Token));
            }
            catch (Exception exception) when (exception is MoveException or OperationCanceledException)
            {
                // The error can be ignored: the store is closed only for a limited time (the lease), and then takes new users again by itself.
                continue;
            }
        }

        _stop.Dispose();
    }

    private async Task CloseAllAsync(CancellationToken stop)
    {
        // A store's lease begins when the request arrives there. The clock is read before the first request is sent, so that this command never overestimates
        // how long the leases last.
        var sent = _context.Time.GetTimestamp();
        foreach (var store in _stores)
        {
            await AskAsync(store, client => client.CloseToNewcomersAsync(new NewcomersRequest(_id, (int)Lease.TotalSeconds), stop));
        }

        Volatile.Write(ref _renewed, sent);
    }

    private async Task RenewAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            await Task.Delay(Renewal, _context.Time, _stop.Token);
            try
            {
                // An expired lease is not renewed, because the store may have accepted new users since then.
                RequireClosed();
                await CloseAllAsync(_stop.Token);
            }
            catch (MoveException)
            {
                // The error is not reported here, because SlotShift calls RequireClosed before it relies on the leases.
                continue;
            }
        }
    }

    private async Task AskAsync(string store, Func<StoreMoveClient, Task<NewcomersState>> ask)
    {
        var node = _context.NodeOf(store) ?? throw new MoveException($"Consul lists no store {store} any more.");
        await _context.Clients.AskAsync(node, ask);
    }
}
