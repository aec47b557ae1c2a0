namespace MailProxy.Moves.Ledger;

/// <summary>
/// Lets one command at a time purge, merge or restore a user's mail. No move of the user begins while the lock's key exists.
/// Consul deletes the key when its session ends.
/// </summary>
internal sealed class MailLocks(RetryingConsul consul)
{
    /// <summary>Waits for as long as the lock of a dead command can last. Disposing the result ends the lock.</summary>
    /// <exception cref="MoveException">Another command keeps the lock.</exception>
    public async Task<ConsulLease> TakeAsync(string user, string who, TextWriter notes, CancellationToken stop)
    {
        var key = consul.Keys.MailLock(user);
        var began = consul.Time.GetTimestamp();
        var hasTold = false;
        while (true)
        {
            if (await consul.GetAsync(key, stop) is { Session: not null } holder)
            {
                if (consul.Time.GetElapsedTime(began) >= ConsulLease.TakeOverPatience)
                {
                    throw Taken(user, holder);
                }

                if (!hasTold)
                {
                    await notes.WriteLineAsync($"A command of {NameOf(holder)} has locked the mail of {user}; waiting for its lock to end.");
                    hasTold = true;
                }
            }
            else if (await TryTakeAsync(key, who, stop) is { } lease)
            {
                return lease;
            }

            await Task.Delay(ConsulLease.TakeOverPause, consul.Time, stop);
        }
    }

    /// <exception cref="MoveException">The session does not have the lock any more.</exception>
    public async Task RequireAsync(string user, ConsulLease lease, CancellationToken stop)
    {
        var holder = await consul.GetAsync(consul.Keys.MailLock(user), stop);
        if (holder?.Session != lease.Id)
        {
            throw new MoveException($"This command has lost its lock on the mail of {user} in Consul. Repeat the command.");
        }
    }

    /// <exception cref="MoveException">A command has the lock.</exception>
    public async Task RequireFreeAsync(string user, CancellationToken stop)
    {
        if (await consul.GetAsync(consul.Keys.MailLock(user), stop) is not { } holder)
        {
            return;
        }

        if (holder.Session is not null)
        {
            throw Taken(user, holder);
        }

        // 'consul kv import' brings a key back without its session. It would keep the user from moving for good.
        await consul.RunAsync(() => consul.Client.Kv.DeleteCasAsync(holder.Key, holder.ModifyIndex, stop), stop);
    }

    private static string NameOf(KvPair holder) => PrintableText.Of(Encoding.UTF8.GetString(holder.Value ?? []));

    private static MoveException Taken(string user, KvPair holder) => new(
        $"A command of {NameOf(holder)} purges, merges, restores or erases mail of {user}, or died less than 30 s ago. "
        + "Repeat this command when it has ended.");

    private async Task<ConsulLease?> TryTakeAsync(string key, string who, CancellationToken stop)
    {
        var lease = await consul.RunAsync(
            () => ConsulLease.OfLockAsync(consul.Client, $"mailproxy old copies by {who}", consul.Time, stop), stop);
        var isTaken = false;
        try
        {
            isTaken = await consul.RunAsync(() => consul.Client.Kv.AcquireAsync(key, Encoding.UTF8.GetBytes(who), lease.Id, stop), stop);
            return isTaken ? lease : null;
        }
        finally
        {
            if (!isTaken)
            {
                await lease.DisposeAsync();
            }
        }
    }
}
