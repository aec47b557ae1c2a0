namespace MailProxy.Transport.Splice;

/// <summary>
/// Moves the data in one direction between two joined connections (a splice). A SplicePump reads more only after it has written the previous data, so a slow
/// receiver slows down the sender.
/// </summary>
internal sealed class SplicePump(
    SpliceSession session, bool isToStore, MailConnection from, MailConnection to, SpliceEnd closed, SpliceEnd fromReset, SpliceEnd toReset)
{
    // The maximum number of octets that are moved with one read and one write: two TLS records. Larger pieces are not measurably faster, and need more memory.
    private const int PieceSize = 32 * 1024;

    // True while the pump writes. If the pump fails, this field tells which connection broke: `to` if the pump was writing, `from` if it was reading.
    private bool _isWriting;
    private volatile bool _hasReadAll;

    // With a guard: the wait for the sender's data, which goes on while the guard's octets are written.
    private Task? _readable;

    public long Moved { get; private set; }

    /// <summary>True if the sender has ended its data cleanly, and the pump has passed the end on to the receiver.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>True if all that the sender has sent has left this machine.</summary>
    public bool HasDelivered => _hasReadAll && !to.Channel.HasUnsent();

    public async Task RunAsync()
    {
        try
        {
            await SendReadAheadAsync();
            while (await (session.HasGuard ? MoveGuardedAsync() : MoveAsync()))
            {
            }

            // The system reports an error only once. After a write has got it, the end looks like an orderly one.
            if (!session.IsBroken)
            {
                session.HalfClosed(closed);
                await to.ShutdownSendAsync();
                HasEnded = true;
            }
        }
        catch (OperationCanceledException)
        {
            // Either this process aborted a connection, or the session was already stopped. In the second case, Stop keeps the original cause.
            session.Stop(SpliceEnd.Cancelled);
            await EndWaitAsync();
        }
        catch (Exception)
        {
            if (!isToStore)
            {
                session.StoreEnded();
            }

            session.Broken(_isWriting ? toReset : fromReset);
            await EndWaitAsync();
            if (_isWriting)
            {
                await DiscardAsync();
            }
        }

        _hasReadAll = true;
        session.StopIfDelivered();
    }

    // The receiver is gone. The sender might stop reading if it could not write.
    private async Task DiscardAsync()
    {
        try
        {
            await from.Stream.CopyToAsync(Stream.Null, PieceSize, session.Stopping);
        }
        catch (Exception)
        {
            // The splice has stopped, or both connections are gone.
            session.Stop(fromReset);
        }
    }

    private async ValueTask SendReadAheadAsync()
    {
        _isWriting = true;
        await to.Pipes.Output.FlushAsync(session.Stopping);
        _isWriting = false;
        if (from.Pipes.TryTakeReadAhead(out var ahead))
        {
            foreach (var piece in ahead.Buffer)
            {
                await PassAsync(piece);
            }
        }

        session.Followed(isToStore);
        await from.Pipes.Input.CompleteAsync();
    }

    // Waits for data and passes it on. Returns false at the end of the sender's data. The first read waits without a buffer, so that an idle session needs
    // none.
    private async ValueTask<bool> MoveAsync()
    {
        _isWriting = false;
        _ = await from.Stream.ReadAsync(Memory<byte>.Empty, session.Stopping);
        var piece = ArrayPool<byte>.Shared.Rent(PieceSize);
        try
        {
            int read;
            do
            {
                _isWriting = false;
                read = await from.Stream.ReadAsync(piece, session.Stopping);
                if (read == 0)
                {
                    return false;
                }

                await PassAsync(piece.AsMemory(0, read));
            }
            while (read == piece.Length);

            return true;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(piece);
        }
    }

    // Like MoveAsync, but also sends what the guard has for the receiver, and reads nothing while the guard holds.
    private async ValueTask<bool> MoveGuardedAsync()
    {
        var (isHeld, changed) = await SendForGuardAsync();
        if (isHeld)
        {
            await changed.WaitAsync(session.Stopping);
            return true;
        }

        _isWriting = false;
        _readable ??= from.Stream.ReadAsync(Memory<byte>.Empty, session.Stopping).AsTask();
        if (await Task.WhenAny(changed, _readable) == changed)
        {
            return true;
        }

        await _readable;
        _readable = null;
        var piece = ArrayPool<byte>.Shared.Rent(PieceSize);
        try
        {
            var read = await from.Stream.ReadAsync(piece, session.Stopping);
            if (read > 0)
            {
                await PassAsync(piece.AsMemory(0, read));
                return true;
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(piece);
        }

        if (!isToStore)
        {
            session.StoreEnded();
        }

        await SendForGuardAsync();
        return false;
    }

    private async ValueTask<(bool IsHeld, Task Changed)> SendForGuardAsync()
    {
        var piece = ArrayPool<byte>.Shared.Rent(PieceSize);
        try
        {
            while (true)
            {
                var (taken, isHeld, changed) = session.Take(isToStore, piece);
                if (taken == 0)
                {
                    return (isHeld, changed);
                }

                await WriteAsync(piece.AsMemory(0, taken));
                session.Followed(isToStore);
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(piece);
        }
    }

    // A stream allows only one read at a time.
    private ConfiguredTaskAwaitable EndWaitAsync() =>
        (_readable ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async ValueTask PassAsync(ReadOnlyMemory<byte> octets)
    {
        var passing = session.Follow(isToStore, octets.Span);
        if (passing > 0)
        {
            await WriteAsync(octets[..passing]);
        }

        session.Followed(isToStore);
    }

    private async ValueTask WriteAsync(ReadOnlyMemory<byte> octets)
    {
        session.Touch();
        _isWriting = true;
        var writing = to.Stream.WriteAsync(octets, session.Stopping);
        var wentAtOnce = writing.IsCompleted;
        await writing;
        Moved += octets.Length;
        if (!wentAtOnce)
        {
            // The write had to wait until the peer took the data, so the idle timeout restarts here.
            session.Touch();
        }
    }
}
