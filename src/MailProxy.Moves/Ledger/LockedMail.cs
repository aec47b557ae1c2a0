namespace MailProxy.Moves.Ledger;

/// <summary>Reads which users have one of the <see cref="MailLocks"/>. It neither waits nor writes.</summary>
internal sealed class LockedMail(ConsulOptions options, TimeProvider time)
{
    /// <summary>Returns a test for a user's name, because a lock's key has only a digest of it.</summary>
    /// <exception cref="MoveException">Consul refused, or did not answer.</exception>
    public async Task<Func<string, bool>> ReadAsync(CancellationToken stop)
    {
        using var consul = new RetryingConsul(options, time);
        var keys = consul.Keys;
        var pairs = await consul.ListAsync(keys.Moves, stop);
        var held = pairs.Where(pair => pair.Session is not null).Select(pair => pair.Key).ToHashSet();
        return user => held.Contains(keys.MailLock(user));
    }
}
