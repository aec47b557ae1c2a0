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
        KvPair? holder = null;
        async Task<LockedKey?> TryTakeAsync()
        {
            holder = await consul.GetAsync(key, stop);
            var wanted = new WantedLock(key, Encoding.UTF8.GetBytes(who), $"mailproxy old copies by {who}") { EndsWithSession = true };
            return holder?.Session is null ? await LockedKey.TryTakeAsync(consul, wanted, stop) : null;
        }

        var locked = await LockedKey.WaitAsync(
            consul, ConsulLease.TakeOverPatience, TryTakeAsync, () => Taken(user, holder),
            () => notes.WriteLine($"A command of {NameOf(holder)} has locked the mail of {user}; waiting for its lock to end."), stop);
        return locked.Lease;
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
            throw new MoveException(Taken(user, holder));
        }

        // 'consul kv import' brings a key back without its session. It would keep the user from moving for good.
        await consul.RunAsync(() => consul.Client.Kv.DeleteCasAsync(holder.Key, holder.ModifyIndex, stop), stop);
    }

    private static string NameOf(KvPair? holder) => holder is null ? "somebody" : PrintableText.Of(Encoding.UTF8.GetString(holder.Value ?? []));

    private static string Taken(string user, KvPair? holder) =>
        $"A command of {NameOf(holder)} purges, merges, restores or erases mail of {user}, or died less than 30 s ago. Repeat this command when it has ended.";
}
