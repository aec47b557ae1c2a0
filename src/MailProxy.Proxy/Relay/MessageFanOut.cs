namespace MailProxy.Proxy.Relay;

/// <summary>
/// Sends one message to all its stores while the client is still sending it. Each piece goes to every store before the next piece is read, so nothing is
/// written to disk. The slowest store sets the pace, within the limits <see cref="LimitOptions.RelayStall"/> and <see cref="LimitOptions.RelayPace"/>. If the
/// message is refused or can no longer be delivered, its remaining bytes are only counted.
/// </summary>
/// <param name="stores">
/// The stores that have a recipient. If the list is empty, the message is only checked. Nothing is then sent until <see cref="SendTo"/> names the stores.
/// </param>
/// <param name="isOneVerdict">
/// True for SMTP, where the client gets one answer that covers all stores. If one store does not accept the message, the sender repeats it for all stores.
/// </param>
/// <param name="clock">The deadline for the whole message. It also applies while the node is shutting down.</param>
/// <param name="client">The client's connection. This object runs on the thread that serves this connection.</param>
internal sealed class MessageFanOut(
    IReadOnlyList<StoreTransaction> stores, bool isOneVerdict, RelayEnvelope envelope, LimitOptions limits, SessionDeadline clock, ConnectionContext client,
    TimeProvider time) : IDisposable
{
    /// <summary>
    /// The number of bytes that are collected before they are sent to the stores. Half of all messages are shorter than 20 KiB, and so are sent in one piece. A
    /// transaction needs less than 128 KiB of memory, including the dot-stuffed copy for DATA and the bytes that were read ahead.
    /// </summary>
    public const int PieceLength = 24 * 1024;

    /// <summary>
    /// One read from the client takes at most this many bytes. The value is chosen so that one read and a nearly full piece fit into 32 KiB. The array pool has
    /// buffers of exactly that size.
    /// </summary>
    public const int ReadLength = (8 * 1024) - MessagePiece.Headroom;

    // The interval between checks for stores that are too slow.
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);

    // The maximum number of Received fields in a message. RFC 5321 6.3 asks for "a large threshold, normally at least 100".
    private const int HopLimit = 100;

    private StoreTransaction[] _stores = [.. stores];
    private readonly List<StoreTransaction> _leftOut = [];
    private readonly HopCounter _hops = new();
    private readonly LineEndScanner _lines = new();
    private readonly DotWriter _dots = new();
    private MessagePiece? _dotted;
    private long _sizeLimit = SizeLimitOf(stores, isOneVerdict);
    private bool _hasGoAhead;
    private bool _isEnded;

    /// <summary>The bytes from the client that were not sent to the stores yet. Call <see cref="AddedAsync"/> after adding bytes.</summary>
    public MessagePiece Piece { get; } = new();

    public long Size { get; private set; }

    /// <summary>
    /// True if the message can no longer be delivered. In SMTP, a message is lost if the connection to one store breaks. In LMTP, a message is lost only if the
    /// connections to all stores break. The sender will retry a lost message, so the proxy does not send the end of the message to any store.
    /// </summary>
    public bool IsLost =>
        isOneVerdict
            ? Array.Exists(_stores, static store => store.Fault is not null)
            : _stores.Length > 0 && Array.TrueForAll(_stores, static store => store.Fault is not null);

    /// <summary>The reply that refuses the whole message, or null if the message is not refused.</summary>
    public RelayReply? Refusal { get; private set; }

    /// <summary>
    /// True while the stores still need the message. False if the message is refused or lost: its remaining bytes are then counted, but not sent.
    /// </summary>
    public bool IsWanted => Refusal is null && !IsLost;

    /// <summary>Sends the command DATA to the stores that do not offer BDAT. Also puts the trace header (Received:) in front of the message.</summary>
    public async ValueTask BeginAsync(ReadOnlyMemory<byte> trace)
    {
        trace.Span.CopyTo(Piece.GetSpan(trace.Length));
        Piece.Advance(trace.Length);
        using var limit = clock.Within(limits.StoreLogin);
        foreach (var store in _stores)
        {
            await store.Writer.BeginAsync(clock.Token);
        }
    }

    public void Count(long octets)
    {
        Size += octets;
        Check();
    }

    /// <summary>Checks the newest bytes of <see cref="Piece"/>, and sends the piece if it is full.</summary>
    /// <param name="isScanned">True if the line ends of these bytes were already checked.</param>
    /// <param name="isLast">True if these are the last bytes, which are sent together with the end of the message.</param>
    public async ValueTask AddedAsync(int count, bool isScanned, bool isLast)
    {
        Size += count;
        var added = Piece.Content[^count..];
        _hops.Read(added);
        if (!isScanned && !envelope.IsBinary)
        {
            _lines.Scan(added);
        }

        Check();
        if (Piece.Length >= PieceLength && !isLast && IsWanted && _stores.Length > 0)
        {
            await SendAsync(isEnd: false);
        }

        if (!IsWanted || _stores.Length == 0)
        {
            Piece.Clear();
        }
    }

    /// <summary>Sets the stores that get the message, after the milters have accepted it.</summary>
    public void SendTo(IReadOnlyList<StoreTransaction> others)
    {
        _stores = [.. others];
        _sizeLimit = SizeLimitOf(others, isOneVerdict);
        Piece.Clear();
        Check();
    }

    /// <summary>
    /// Leaves out a store whose recipients already have the message. The store does not get the end of the message, so it keeps no second copy. The proxy
    /// treats the store as if it had accepted the message.
    /// </summary>
    public void LeaveOut(StoreTransaction store)
    {
        _leftOut.Add(store);
        _stores = [.. _stores.Where(other => other != store)];
    }

    public async ValueTask PassOnAsync(ReadOnlyMemory<byte> octets)
    {
        while (!octets.IsEmpty && IsWanted)
        {
            var length = Math.Min(octets.Length, ReadLength);
            octets.Span[..length].CopyTo(Piece.GetSpan(length));
            Piece.Advance(length);
            octets = octets[length..];
            if (Piece.Length >= PieceLength)
            {
                await SendAsync(isEnd: false);
            }
        }
    }

    /// <summary>Refuses the message because of a bare CR or LF. The client gets the refusal after it has sent the whole message.</summary>
    public void RefuseLines() => Refusal ??= new RelayReply(554, "5.6.0 Lines end in CRLF; a bare CR or LF is not accepted.");

    public void Complete()
    {
        _lines.End();
        Check();
    }

    /// <summary>
    /// Sends the end of the message to the stores, and waits for their answers. In SMTP, one broken store connection stops the delivery: no store gets the end,
    /// and the method returns false. Do not call this method for a refused message.
    /// </summary>
    public async ValueTask<bool> EndAsync()
    {
        if (isOneVerdict && _stores.Length > 1 && !IsLost)
        {
            // Check all stores before sending the end of the message. If one store has failed, no other store may get the end.
            await SendAsync(isEnd: false);
            using var limit = clock.Within(limits.StoreLogin);
            await Task.WhenAll(_stores.Select(store => store.Writer.CheckAsync(clock.Token).AsTask()));
        }

        if (!IsLost)
        {
            await SendAsync(isEnd: true);
        }

        if (isOneVerdict && !_isEnded && _stores.Length > 1)
        {
            return false;
        }

        if (_stores is [var only])
        {
            await only.ReadVerdictsAsync(clock.Token);
        }
        else
        {
            await Task.WhenAll(_stores.Select(store => store.ReadVerdictsAsync(clock.Token).AsTask()));
        }

        _leftOut.ForEach(static store => store.Recipients.ForEach(static delivery => delivery.Settle(RelayReply.Taken, DeliveryOutcome.Stored)));
        return true;
    }

    public void Dispose()
    {
        Piece.Dispose();
        _dotted?.Dispose();
    }

    private void Check()
    {
        if (_lines.HasBareLineEnd)
        {
            RefuseLines();
        }
        else if (Size > limits.MessageSize)
        {
            Refusal ??= new RelayReply(552, $"5.3.4 The message is larger than {limits.MessageSize} octets.");
        }
        else if (_hops.Hops > HopLimit)
        {
            Refusal ??= new RelayReply(554, "5.4.6 Too many hops: this message goes round in circles.");
        }
        else if (Size > _sizeLimit)
        {
            Refusal ??= RelayReply.TooLargeThere;
        }
        else if (_hops.HasEightBit && envelope.IsInternational)
        {
            CheckUtf8();
        }
    }

    // A store without SMTPUTF8 accepts only ASCII headers. In SMTP, the client gets one answer that covers all stores. So if one store cannot accept the
    // header, the proxy refuses the whole message. Otherwise the sender would retry for days.
    private void CheckUtf8()
    {
        foreach (var store in _stores)
        {
            if (!store.HasUtf8 && store.Fault is null)
            {
                store.Connection.Break(ProxyFailure.StoreLacksUtf8, "the header is not ASCII, and it does not offer SMTPUTF8");
                Refusal ??= isOneVerdict ? store.Fault : null;
            }
        }
    }

    // In SMTP every store must accept the message, so the smallest size limit counts. In LMTP one store may accept a message that others refuse, so the largest
    // size limit counts.
    private static long SizeLimitOf(IReadOnlyList<StoreTransaction> stores, bool isOneVerdict) =>
        stores.Count == 0 ? long.MaxValue : isOneVerdict ? stores.Min(static store => store.SizeLimit) : stores.Max(static store => store.SizeLimit);

    private async ValueTask SendAsync(bool isEnd)
    {
        if (!_hasGoAhead)
        {
            _hasGoAhead = true;
            await ReadGoAheadAsync();
        }

        if (IsLost || (Piece.Length == 0 && !isEnd))
        {
            return;
        }

        if (isEnd && clock.Token.IsCancellationRequested)
        {
            // There is no time left to wait for the stores' answers, so the end of the message is not sent. Stores discard an incomplete message, and the
            // sender will retry.
            Array.ForEach(_stores, static store => store.Connection.Break(ProxyFailure.StoreTimeout, "no time is left for its verdict"));
            return;
        }

        _isEnded = isEnd;
        var chunk = Array.Exists(_stores, static store => store.Writer.IsChunked) ? Piece.AsChunk(isEnd) : default;
        var dotted = Array.Exists(_stores, static store => !store.Writer.IsChunked) ? Dotted(isEnd) : default;
        await WriteToAllAsync(chunk, dotted, isEnd);
        Piece.Clear();
    }

    private async ValueTask ReadGoAheadAsync()
    {
        using var limit = clock.Within(limits.StoreLogin);
        if (_stores is [var only])
        {
            await only.Writer.ReadGoAheadAsync(clock.Token);
            return;
        }

        await Task.WhenAll(_stores.Select(store => store.Writer.ReadGoAheadAsync(clock.Token).AsTask()));
        await client.ReturnHomeAsync();
    }

    private ReadOnlyMemory<byte> Dotted(bool isEnd)
    {
        _dotted ??= new MessagePiece();
        _dotted.Clear();
        _dots.Write(Piece.Content, _dotted);
        if (isEnd)
        {
            _dots.End(_dotted);
        }

        return _dotted.AsOctets();
    }

    // Usually the socket buffers have room, and every write completes synchronously, without a timer or task.
    private async ValueTask WriteToAllAsync(ReadOnlyMemory<byte> chunk, ReadOnlyMemory<byte> dotted, bool isEnd)
    {
        List<Task>? pending = null;
        foreach (var store in _stores)
        {
            var writing = store.Writer.WriteAsync(store.Writer.IsChunked ? chunk : dotted, isEnd);
            if (!writing.IsCompletedSuccessfully)
            {
                (pending ??= []).Add(writing.AsTask());
            }
        }

        if (pending is not null)
        {
            await WaitAsync(Task.WhenAll(pending));
        }
    }

    // Waits until all writes have completed, because their buffer is reused for the next piece. If a store is too slow, its connection is closed, which aborts
    // the write. When the message's deadline passes, all connections with unfinished writes are closed.
    private async ValueTask WaitAsync(Task all)
    {
        while (!all.IsCompleted)
        {
            var patience = _stores.Where(static store => store.Writer.IsWriting).Select(TimeLeft).DefaultIfEmpty(limits.RelayStall).Min();
            var isOver = clock.Token.IsCancellationRequested;
            try
            {
                await all.WaitAsync(patience > Tick && !isOver ? patience : Tick, time, isOver ? CancellationToken.None : clock.Token);
            }
            catch (Exception exception) when (exception is TimeoutException or OperationCanceledException)
            {
                await client.ReturnHomeAsync();
                foreach (var late in _stores.Where(
                    store => store.Writer.IsWriting && (clock.Token.IsCancellationRequested || TimeLeft(store) <= TimeSpan.Zero)))
                {
                    late.Writer.GiveUp();
                }
            }
        }

        await all;
        await client.ReturnHomeAsync();
    }

    private TimeSpan TimeLeft(StoreTransaction store) =>
        store.Writer.TimeLeft(limits, isAlone: Array.TrueForAll(_stores, other => other == store || other.Fault is not null));
}
