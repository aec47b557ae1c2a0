namespace MailProxy.Moves.ForeignStores.Clients;

/// <summary>Keeps one session of a protocol between the steps of a move, because each login costs a Dovecot a process and a handshake.</summary>
internal sealed class KeptSession<T>(TimeProvider time)
    where T : class, IKeptSession
{
    // A firewall may have forgotten an older connection, which would then be silent for minutes.
    private static readonly TimeSpan LongestRest = TimeSpan.FromSeconds(30);

    private Resting? _resting;

    public async Task<T?> TakeAsync(CancellationToken stop)
    {
        if (Interlocked.Exchange(ref _resting, null) is not var (session, since))
        {
            return null;
        }

        var isUsable = false;
        try
        {
            isUsable = time.GetElapsedTime(since) < LongestRest && await session.AnswersAsync(stop);
        }
        catch (MoveException)
        {
            // A new login tells what is wrong.
        }
        finally
        {
            await (isUsable ? ValueTask.CompletedTask : session.DisposeAsync());
        }

        return isUsable ? session : null;
    }

    /// <summary>If this returns false, the caller must dispose the session.</summary>
    public async Task<bool> TryKeepAsync(T session, CancellationToken stop)
    {
        try
        {
            return await session.TryRestAsync(stop) && Interlocked.CompareExchange(ref _resting, new(session, time.GetTimestamp()), null) is null;
        }
        catch (MoveException)
        {
            return false;
        }
    }

    public ValueTask EndAsync() => Interlocked.Exchange(ref _resting, null)?.Session.DisposeAsync() ?? ValueTask.CompletedTask;

    private sealed record Resting(T Session, long Since);
}
