namespace MailProxy.Moves.Ledger;

/// <summary>
/// Keeps pins from being removed while a home is being written. A write may wait long for the directory. If its user moved back meanwhile and lost the pin,
/// the old home would look unchanged, and the write would send the user to a store without the mail.
/// </summary>
internal sealed class HomesLock(RetryingConsul consul)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(100);

    /// <summary>Runs the work under the lock. It must read the pins before it writes, and its token is cancelled if the lock is lost.</summary>
    public async Task<T> WriteAsync<T>(string who, Func<CancellationToken, Task<T>> work, CancellationToken stop)
    {
        await using var locked = await TakeAsync(who, stop);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, locked.Lost);
        try
        {
            var result = await work(either.Token);
            await locked.DeleteAsync(stop);
            return result;
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            throw new MoveException("This command lost its lock in Consul while it wrote homes.");
        }
    }

    /// <summary>Returns when every write that began before this call has ended.</summary>
    /// <exception cref="MoveException">That takes too long.</exception>
    public async Task AwaitFreeAsync(CancellationToken stop)
    {
        var began = consul.Time.GetTimestamp();
        while (await consul.GetAsync(consul.Keys.HomesLock, stop) is { Session: not null } holder)
        {
            if (consul.Time.GetElapsedTime(began) > Patience)
            {
                throw new MoveException($"Another command, of {PrintableText.Of(System.Text.Encoding.UTF8.GetString(holder.Value ?? []))}, is writing homes.");
            }

            await Task.Delay(Look, consul.Time, stop);
        }
    }

    private async Task<LockedKey> TakeAsync(string who, CancellationToken stop)
    {
        var wanted = new WantedLock(consul.Keys.HomesLock, Encoding.UTF8.GetBytes(who), $"mailproxy homes by {who}");
        while (true)
        {
            if (await LockedKey.TryTakeAsync(consul, wanted, stop) is { } locked)
            {
                return locked;
            }

            await AwaitFreeAsync(stop);
            await Task.Delay(Look, consul.Time, stop);
        }
    }
}
