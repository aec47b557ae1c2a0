using System.Numerics;

namespace MailProxy.Proxy.Relay;

/// <summary>
/// One message on its way from the client to the stores. Its <see cref="IMessageSink"/> decides when the stores get the content.
/// <see cref="RelayDialogue"/> calls <see cref="BeginAsync"/>, then one of the two Receive methods, and then <see cref="AnswerAsync()"/>.
/// </summary>
internal sealed class RelayMessage : IDisposable
{
    /// <summary>The reply after a timeout, for a client that probably believes it has ended its message (<see cref="HasMissedEnd"/>).</summary>
    public const string MissedEnd = "421 4.4.2 The message has not ended: that takes a dot on a line of its own, with CR LF before and behind it.\r\n";

    // A piece, and its copy with doubled dots or for a replay.
    private const int PieceBytes = 64 * 1024;

    private readonly RelayTransaction _transaction;
    private readonly SessionDeadline _deadline;
    private readonly SessionContext _session;
    private readonly RelayServices _services;
    private readonly RelayPolicy _policy;
    private readonly MessagePiece _piece = new();
    private readonly MessageChecks _checks;
    private readonly PieceSender _sender;
    private readonly SenderPace _pace;

    // Prevents duplicate deliveries when the sender retries the message.
    private readonly Repeats _repeats;

    // Corrects the line ends and the header of a message from a user who has logged in. Null for mail from other servers, which is not corrected.
    private readonly SubmittedMessage? _submitted;

    // The time limit for the whole message. A client that sends a byte every few minutes would otherwise keep its spool. A shutdown of the node does not
    // cancel it, so a message that has begun is received completely.
    private readonly SessionDeadline _clock;

    // The stores that get the message. With milters or after a pause, this list is empty until the message is complete and accepted.
    private StoreTransaction[] _stores = [];
    private IMessageSink _sink;
    private bool _hasGoAhead;
    private bool _isEndSent;

    /// <param name="transaction">The transaction of the message, which has at least one recipient.</param>
    /// <param name="milters">The milters that check the message before any store gets it, or null if there are none.</param>
    /// <param name="deadline">The session's.</param>
    public RelayMessage(
        RelayTransaction transaction, SessionContext session, SessionDeadline deadline, RelayServices services, RelayPolicy policy, MilterChain? milters,
        SenderPace pace)
    {
        (_transaction, _session, _deadline, _services, _policy) = (transaction, session, deadline, services, policy);
        (_pace, pace.Message) = (pace, this);
        _repeats = new Repeats(transaction, session, services, policy, mayChange: policy.IsAuthenticated || milters is not null);
        _clock = new SessionDeadline(services.Deadlines, Limits.RelayMessage, CancellationToken.None, CancellationToken.None);
        _checks = new MessageChecks(transaction.Envelope, Limits, policy.IsLmtp);
        _sender = new PieceSender(Limits, _clock, session.Connection, services.Time);
        _sink = SinkFor(milters);
        _submitted = policy.IsAuthenticated ? new SubmittedMessage(transaction.Envelope, Id, services.Settings.HostName, services.Time.GetUtcNow()) : null;
    }

    /// <summary>True if the client probably believes that it has ended the message, although no CRLF.CRLF has arrived.</summary>
    public bool HasMissedEnd { get; private set; }

    /// <summary>False if the message is refused, or can no longer be delivered. Its remaining bytes are then counted, but not sent.</summary>
    public bool IsWanted => _checks.Refusal is null && !IsLost;

    // True if the message can no longer be delivered. In SMTP, one broken connection to a store is enough. In LMTP, the connections to all stores must be
    // broken.
    private bool IsLost => _policy.IsLmtp
        ? _stores.Length > 0 && Array.TrueForAll(_stores, static store => store.Fault is not null)
        : Array.Exists(_stores, static store => store.Fault is not null);

    /// <summary>An estimate of the message's buffers. The spool's memory doubles as it grows.</summary>
    public long HeldBytes => PieceBytes + _sink.HeldBytes
        + (long)BitOperations.RoundUpToPowerOf2((ulong)Math.Min(_checks.Size, _services.Settings.Milter.SpoolMemory));

    private string Id => _transaction.Envelope.Attempt;

    private LimitOptions Limits => _services.Settings.Limits;

    // Correcting the line ends can double the length, so a read then takes only half as many bytes.
    private int ReadLength => _submitted is null ? MessagePiece.ReadLength : MessagePiece.ReadLength / 2;

    public ValueTask BeginAsync() => _sink.BeginAsync(this);

    /// <summary>Stops using the stores. A message that is lost stays so, because some of its bytes were not kept.</summary>
    public void Pause()
    {
        _sink = _sink.AfterPause();
        _checks.Use([]);
        if (!IsLost)
        {
            (_stores, _hasGoAhead) = ([], false);
            _sender.BeginAgain();
        }
    }

    /// <summary>
    /// Reads the message up to the line with the final dot. Returns false if the client left before the end. No store then keeps the message.
    /// </summary>
    public async ValueTask<bool> ReceiveDottedAsync(ProtocolConnection wire)
    {
        var dots = new DotReader();
        while (true)
        {
            var (buffer, isCompleted) = await ReadAsync(wire);
            if (buffer.IsEmpty && isCompleted)
            {
                return false;
            }

            var isWanted = IsWanted;
            var (before, pieceBefore) = (_submitted?.Length ?? dots.Length, _piece.Length);
            var part = ClientContent.Slice(buffer, ReadLength);
            var output = isWanted ? _piece : null;
            var status = _submitted is null ? dots.TryRead(part, output, out var consumed) : _submitted.TryReadDotted(part, output, out consumed);
            _repeats.Read(part.Slice(0, consumed), isChunk: false);
            wire.Input.AdvanceTo(consumed);
            HasMissedEnd = _submitted?.HasMissedEnd ?? dots.HasBareLineEnd;
            if (dots.HasBareLineEnd)
            {
                _checks.RefuseLines();
            }

            if (!isWanted)
            {
                _checks.Count((_submitted?.Length ?? dots.Length) - before);
            }
            else if (_piece.Length - pieceBefore is > 0 and var added)
            {
                await AddedAsync(added, isScanned: true, isLast: status == ReadStatus.Done);
            }

            if (status == ReadStatus.Done)
            {
                return true;
            }

            if (isCompleted && buffer.Length <= ReadLength)
            {
                return false;
            }
        }
    }

    /// <summary>Reads one BDAT chunk of the given size. Returns false if the client left.</summary>
    public async ValueTask<bool> ReceiveChunkAsync(ProtocolConnection wire, long size)
    {
        while (size > 0)
        {
            var (buffer, isCompleted) = await ReadAsync(wire);
            var part = ClientContent.Slice(buffer, Math.Min(size, ReadLength));
            var length = (int)part.Length;
            size -= length;
            _repeats.Read(part, isChunk: true);
            if (IsWanted && _submitted is not null)
            {
                var before = _piece.Length;
                _submitted.ReadChunk(part, _piece);
                wire.Input.AdvanceTo(part.End);
                await AddedAsync(_piece.Length - before, isScanned: true, isLast: false);
            }
            else if (IsWanted)
            {
                part.CopyTo(_piece.GetSpan(length));
                _piece.Advance(length);
                wire.Input.AdvanceTo(part.End);
                await AddedAsync(length, isScanned: false, isLast: false);
            }
            else
            {
                wire.Input.AdvanceTo(part.End);
                _checks.Count(length);
            }

            if (size > 0 && isCompleted && buffer.Length == length)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Completes the message at the stores, and returns the answer for the client.</summary>
    public async ValueTask<string> AnswerAsync()
    {
        // From here on, milters and stores share one time limit, because the sender waits for all of them.
        _clock.EndWithin(Limits.RelayVerdict);
        if (_submitted is not null && IsWanted)
        {
            var before = _piece.Length;
            _submitted.End(_piece);
            await AddedAsync(_piece.Length - before, isScanned: true, isLast: true);
        }

        _checks.Complete();
        var recipients = _transaction.Recipients;
        if ((_checks.Refusal ?? await _sink.CompleteAsync(this, _piece)) is { } refusal)
        {
            return await AnswerAsync(MessageVerdict.ForAll(recipients, refusal));
        }

        if ((_session.IsLockedOut ? RelayReply.Of(ProxyFailure.EndedByOperator) : _transaction.EndMessage()) is { } moved)
        {
            return await AnswerAsync(MessageVerdict.ForAll(recipients, moved));
        }

        // If the sender is repeating this message, some stores may have it already. They do not get its end, so they keep no second copy.
        // A lost message must stay lost even if the broken store has it, because the other stores have missed some of its bytes.
        var isChanged = _sink.IsEdited || _submitted is { HasAdded: true };
        var served = IsLost ? [] : _repeats.StoresThatHaveIt(isChanged);
        _stores = served.Count == 0 ? _stores : [.. _stores.Except(served)];
        if (!await SendEndAsync())
        {
            _repeats.GiveBackAll();
            return await AnswerAsync(MessageVerdict.ForAll(recipients, MessageVerdict.TryAgain));
        }

        await AtAllStoresAsync(static (store, token) => store.ReadVerdictsAsync(token));
        foreach (var delivery in served.SelectMany(static store => store.Recipients))
        {
            delivery.Settle(RelayReply.Taken, DeliveryOutcome.Stored);
        }

        await StoreAnswers.ReviewAsync(_stores, _session, _services, _clock.Token);
        var verdict = MessageVerdict.OfStores(recipients, Id);
        _session.Messages += verdict.Replies.Exists(static reply => reply.IsPositive) ? 1 : 0;

        // If this answer makes the sender repeat the message, the stores that have it must not keep a second copy.
        await _repeats.PrepareAsync(verdict);
        return await AnswerAsync(verdict);
    }

    /// <summary>
    /// Lets the recipients' stores get all further bytes. Returns the reply if the message is refused, otherwise null.
    /// This method and the next four are for the sink.
    /// </summary>
    public RelayReply? UseStores()
    {
        _stores = [.. _transaction.Stores];
        _piece.Clear();
        _checks.Use(_stores);
        return _checks.Refusal;
    }

    /// <summary>Sends the command DATA to the stores that do not offer BDAT. Also puts the trace header (Received:) in front of the message.</summary>
    public async ValueTask BeginAtStoresAsync(ReadOnlyMemory<byte> trace)
    {
        trace.Span.CopyTo(_piece.GetSpan(trace.Length));
        _piece.Advance(trace.Length);
        using var limit = _clock.Within(Limits.StoreLogin);
        foreach (var store in _stores)
        {
            await store.NameAddressesAsync(_clock.Token);
            await store.Writer.BeginAsync(_clock.Token);
        }
    }

    public async ValueTask SendPieceAsync()
    {
        if (_stores.Length > 0)
        {
            await SendAsync(isEnd: false);
        }

        _piece.Clear();
    }

    /// <summary>Sends bytes of a message that was kept.</summary>
    public async ValueTask PassOnAsync(ReadOnlyMemory<byte> octets)
    {
        while (!octets.IsEmpty && IsWanted)
        {
            var length = Math.Min(octets.Length, MessagePiece.ReadLength);
            octets.Span[..length].CopyTo(_piece.GetSpan(length));
            _piece.Advance(length);
            octets = octets[length..];
            if (_piece.IsFull)
            {
                await SendAsync(isEnd: false);
            }
        }
    }

    /// <summary>Returns the Received field that this proxy adds to the message.</summary>
    public byte[] Trace() => TraceHeader.Of(_transaction, _session, _services, _policy);

    public void Dispose()
    {
        _piece.Dispose();
        _sink.Dispose();
        _sender.Dispose();
        _repeats.Dispose();
        _clock.Dispose();
    }

    private IMessageSink SinkFor(MilterChain? milters)
    {
        if (milters is not null)
        {
            return new MilteredMessage(milters, _transaction, _session, _services, _clock);
        }

        var spooled = new SpooledMessage(_transaction, _session, _services, _clock);
        return _transaction.HasPaused ? spooled : new StreamedMessage(spooled);
    }

    private ValueTask<(ReadOnlySequence<byte> Buffer, bool IsCompleted)> ReadAsync(ProtocolConnection wire)
    {
        _deadline.ChargeMail(_transaction.HeldBytes + HeldBytes);
        return _pace.WaitAsync(ClientContent.ReadAsync(wire, _clock, _deadline, Limits));
    }

    // Checks the bytes that were just added to the piece, and gives them to the sink.
    private async ValueTask AddedAsync(int count, bool isScanned, bool isLast)
    {
        _checks.Read(_piece.Content[^count..], isScanned);
        _pace.Received(count);
        if (IsWanted)
        {
            await _sink.TakeAsync(this, _piece, count, isLast);
        }

        if (!IsWanted)
        {
            _piece.Clear();
        }
    }

    // Sends the last piece and the end of the message. An SMTP client gets one answer for all its stores. So if one of several stores has failed, the others
    // do not get the end either, and the result is false.
    private async ValueTask<bool> SendEndAsync()
    {
        var isAllOrNone = !_policy.IsLmtp && _stores.Length > 1;
        if (isAllOrNone && !IsLost)
        {
            await SendAsync(isEnd: false);
            using var limit = _clock.Within(Limits.StoreLogin);
            await AtAllStoresAsync(static (store, token) => store.Writer.CheckAsync(token));
        }

        if (!IsLost)
        {
            await SendAsync(isEnd: true);
        }

        return _isEndSent || !isAllOrNone;
    }

    private async ValueTask SendAsync(bool isEnd)
    {
        if (!_hasGoAhead)
        {
            // Stores that got the command DATA must answer 354 before they get the first piece.
            _hasGoAhead = true;
            using var limit = _clock.Within(Limits.StoreLogin);
            await AtAllStoresAsync(static (store, token) => store.Writer.ReadGoAheadAsync(token));
        }

        if (IsLost || (_piece.Length == 0 && !isEnd))
        {
            return;
        }

        if (isEnd && _clock.Token.IsCancellationRequested)
        {
            // There is no time left to wait for the stores' answers, so the end of the message is not sent. Stores discard an incomplete message, and the
            // sender will retry.
            Array.ForEach(_stores, static store => store.Connection.Break(ProxyFailure.StoreTimeout, "no time is left for its verdict"));
            return;
        }

        _isEndSent = isEnd;
        await _sender.SendAsync(_stores, _piece, isEnd);
        _piece.Clear();
    }

    private ValueTask AtAllStoresAsync(Func<StoreTransaction, CancellationToken, ValueTask> step) =>
        _stores is [var only] ? step(only, _clock.Token) : InParallelAsync(step);

    private async ValueTask InParallelAsync(Func<StoreTransaction, CancellationToken, ValueTask> step)
    {
        await Task.WhenAll(_stores.Select(store => step(store, _clock.Token).AsTask()));
        await _session.Connection.ReturnHomeAsync();
    }

    private async ValueTask<string> AnswerAsync(MessageVerdict verdict)
    {
        _transaction.IsAcknowledged = verdict.Answer.IsPositive;
        RelayLog.Answered(_services, _session, _transaction, verdict, _checks.Size);
        await _transaction.Trail.AnsweredAsync(_transaction, verdict, _policy.IsLmtp, _checks.MessageId);
        return _policy.IsLmtp ? verdict.ToLmtpLines(_transaction.Named) : verdict.Answer.Line;
    }
}
