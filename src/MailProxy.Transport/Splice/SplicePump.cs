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
            while (await MoveAsync())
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
        }
        catch (Exception)
        {
            session.Broken(_isWriting ? toReset : fromReset);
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
