namespace MailProxy.Moves.Ledger;

/// <summary>A key in Consul that one command at a time holds, by a session of its own. Disposing this object ends the session, and so the lock.</summary>
internal sealed class LockedKey(RetryingConsul consul, string key, ConsulLease lease) : IAsyncDisposable
{
    public ConsulLease Lease => lease;

    /// <summary>Cancelled when the lock is lost. Another command may then take it.</summary>
    public CancellationToken Lost => lease.Lost;

    /// <summary>Writes and locks a key. Returns null if another session has it, or if it has changed.</summary>
    public static async Task<LockedKey?> TryTakeAsync(RetryingConsul consul, WantedLock wanted, CancellationToken stop)
    {
        var lease = await consul.RunAsync(
            () => wanted.EndsWithSession
                ? ConsulLease.OfLockAsync(consul.Client, wanted.SessionName, consul.Time, stop)
                : ConsulLease.OfCommandAsync(consul.Client, wanted.SessionName, consul.Time, stop),
            stop);
        var (locked, isTaken) = (new LockedKey(consul, wanted.Key, lease), false);
        try
        {
            // If only Consul's reply is lost, the repeated check of the index fails. That is safe, because the session then ends.
            isTaken = wanted.Index is { } index
                ? await locked.ApplyAsync(new() { Verb = "check-index", Key = wanted.Key, Index = index }, locked.Writing(wanted.Value), stop)
                : await consul.RunAsync(() => consul.Client.Kv.AcquireAsync(wanted.Key, wanted.Value, lease.Id, stop), stop);
            return isTaken ? locked : null;
        }
        finally
        {
            if (!isTaken)
            {
                await lease.DisposeAsync();
            }
        }
    }

    /// <summary>Repeats an attempt to take a lock, because its holder may have died. <see cref="ConsulLease.TakeOverPatience"/> outlasts such a lock.</summary>
    /// <param name="onWait">Is called before the first pause.</param>
    /// <exception cref="MoveException">The time has passed. The message is that of <paramref name="refusal"/>.</exception>
    public static async Task<T> WaitAsync<T>(
        RetryingConsul consul, TimeSpan timeout, Func<Task<T?>> tryTake, Func<string> refusal, Action? onWait, CancellationToken stop)
        where T : class
    {
        var began = consul.Time.GetTimestamp();
        while (true)
        {
            if (await tryTake() is { } taken)
            {
                return taken;
            }

            if (consul.Time.GetElapsedTime(began) >= timeout)
            {
                throw new MoveException(refusal());
            }

            onWait?.Invoke();
            onWait = null;
            await Task.Delay(ConsulLease.TakeOverPause, consul.Time, stop);
        }
    }

    /// <summary>Writes the key if the lock still holds. Returns false otherwise.</summary>
    public Task<bool> WriteAsync(byte[] value, CancellationToken stop) => ApplyAsync(Holding(), Writing(value), stop);

    /// <summary>Deletes the key if the lock still holds.</summary>
    public Task DeleteAsync(CancellationToken stop) => ApplyAsync(Holding(), new() { Verb = "delete", Key = key }, stop);

    public ValueTask DisposeAsync() => lease.DisposeAsync();

    private TxnKvOperation Holding() => new() { Verb = "check-session", Key = key, Session = lease.Id };

    private TxnKvOperation Writing(byte[] value) => new() { Verb = "lock", Key = key, Value = value, Session = lease.Id };

    private async Task<bool> ApplyAsync(TxnKvOperation check, TxnKvOperation change, CancellationToken stop) =>
        (await consul.RunAsync(() => consul.Client.Txn.ApplyAsync([check, change], stop), stop)).Errors is null or { Count: 0 };
}

/// <param name="SessionName">The name that Consul shows.</param>
internal sealed record WantedLock(string Key, byte[] Value, string SessionName)
{
    /// <summary>The ModifyIndex that the key must still have; null for any.</summary>
    public ulong? Index { get; init; }

    /// <summary>True if Consul deletes the key when the lock ends.</summary>
    public bool EndsWithSession { get; init; }
}
