namespace MailProxy.Proxy.Relay;

/// <summary>
/// Writes one piece of a message to several stores, and waits until all of them have it. The slowest store sets the pace. A store loses its connection if it
/// is slower than <see cref="LimitOptions.RelayStall"/> and <see cref="LimitOptions.RelayPace"/> allow.
/// </summary>
/// <param name="clock">The deadline for the whole message.</param>
/// <param name="client">The client's connection. This object runs on the thread that serves this connection.</param>
internal sealed class PieceSender(LimitOptions limits, SessionDeadline clock, ConnectionContext client, TimeProvider time) : IDisposable
{
    // The interval between checks for stores that are too slow.
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);

    private DotWriter _dots = new();
    private MessagePiece? _dotted;

    /// <summary>Sends the piece as a BDAT chunk to stores that offer BDAT, and with dot-stuffing to all other stores.</summary>
    /// <param name="isEnd">True to send the end of the message after the piece.</param>
    public async ValueTask SendAsync(StoreTransaction[] stores, MessagePiece piece, bool isEnd)
    {
        var chunk = Array.Exists(stores, static store => store.Writer.IsChunked) ? piece.AsChunk(isEnd) : default;
        var dotted = Array.Exists(stores, static store => !store.Writer.IsChunked) ? Dotted(piece, isEnd) : default;

        // Usually the socket buffers have room, and every write completes synchronously, without a timer or task.
        List<Task>? pending = null;
        foreach (var store in stores)
        {
            var writing = store.Writer.WriteAsync(store.Writer.IsChunked ? chunk : dotted, isEnd);
            if (!writing.IsCompletedSuccessfully)
            {
                (pending ??= []).Add(writing.AsTask());
            }
        }

        if (pending is not null)
        {
            await WaitAsync(stores, Task.WhenAll(pending));
        }
    }

    /// <summary>Call this if the next piece is the first of the message again.</summary>
    public void BeginAgain() => _dots = new();

    public void Dispose() => _dotted?.Dispose();

    private ReadOnlyMemory<byte> Dotted(MessagePiece piece, bool isEnd)
    {
        _dotted ??= new MessagePiece();
        _dotted.Clear();
        _dots.Write(piece.Content, _dotted);
        if (isEnd)
        {
            _dots.End(_dotted);
        }

        return _dotted.AsOctets();
    }

    // Waits until all writes have completed, because their buffer is reused for the next piece. If a store is too slow, its connection is closed, which aborts
    // the write. When the message's deadline passes, all connections with unfinished writes are closed.
    private async ValueTask WaitAsync(StoreTransaction[] stores, Task all)
    {
        while (!all.IsCompleted)
        {
            var patience = stores.Where(static store => store.Writer.IsWriting).Select(TimeLeft).DefaultIfEmpty(limits.RelayStall).Min();
            var isOver = clock.Token.IsCancellationRequested;
            try
            {
                await all.WaitAsync(patience > Tick && !isOver ? patience : Tick, time, isOver ? CancellationToken.None : clock.Token);
            }
            catch (Exception exception) when (exception is TimeoutException or OperationCanceledException)
            {
                await client.ReturnHomeAsync();
                foreach (var late in stores.Where(
                    store => store.Writer.IsWriting && (clock.Token.IsCancellationRequested || TimeLeft(store) <= TimeSpan.Zero)))
                {
                    late.Writer.GiveUp();
                }
            }
        }

        await all;
        await client.ReturnHomeAsync();

        TimeSpan TimeLeft(StoreTransaction store) =>
            store.Writer.TimeLeft(limits, isAlone: Array.TrueForAll(stores, other => other == store || other.Fault is not null));
    }
}
