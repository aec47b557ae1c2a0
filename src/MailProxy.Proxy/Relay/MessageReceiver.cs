namespace MailProxy.Proxy.Relay;

/// <summary>
/// Receives one message from the client by DATA or BDAT, and passes it on to the stores as it arrives. Then returns the answer for the client.
/// </summary>
internal sealed class MessageReceiver : IDisposable
{
    /// <summary>The reply after a timeout, for a client that probably believes it has ended its message (<see cref="HasMissedEnd"/>).</summary>
    public const string MissedEnd = "421 4.4.2 The message has not ended: that takes a dot on a line of its own, with CR LF before and behind it.\r\n";

    // If the milters take longer than one minute, the stores may have stopped waiting. The proxy then starts its transactions with the stores again. Stores
    // should wait 5 minutes for the next command (RFC 5321 4.5.3.2.7), but some wait less.
    private static readonly TimeSpan StorePatience = TimeSpan.FromMinutes(1);

    private readonly RelayTransaction _transaction;
    private readonly SessionContext _session;
    private readonly SessionServices _services;
    private readonly RelayPolicy _policy;
    private readonly MilterChain? _milters;

    // Sends the message to the stores as it arrives. If there are milters, the arriving message is only checked. Nothing is sent until the milters have
    // accepted the message.
    private readonly MessageFanOut _fanOut;

    // Prevents duplicate deliveries when the sender retries the message.
    private readonly Repeats _repeats;
    private readonly long _startedAt;

    // Corrects the line ends and the header of a message from a user who has logged in. Null for mail from other servers, which is not corrected.
    private readonly SubmittedMessage? _submitted;

    // The reply to the client if there was no room to spool the message for the milters, otherwise null.
    private RelayReply? _notSpooled;
    private bool _isEdited;

    // The time limit for the whole message. A client that sends a byte every few minutes would otherwise keep the stores busy.
    private readonly SessionDeadline _clock;

    /// <param name="transaction">The transaction of the message, which has at least one recipient.</param>
    /// <param name="milters">The milters that check the message before any store gets it, or null if there are none.</param>
    public MessageReceiver(RelayTransaction transaction, SessionContext session, SessionServices services, RelayPolicy policy, MilterChain? milters)
    {
        (_transaction, _session, _services, _policy, _milters) = (transaction, session, services, policy, milters);
        _repeats = new Repeats(transaction, session, services, policy, mayChange: policy.IsAuthenticated || milters is not null);
        _startedAt = services.Time.GetTimestamp();
        var limits = services.Settings.Limits;
        _clock = new SessionDeadline(services.Deadlines, limits.RelayMessage, CancellationToken.None, CancellationToken.None);
        _submitted = policy.IsAuthenticated
            ? new SubmittedMessage(transaction.Envelope, transaction.Envelope.Attempt, services.Settings.HostName, services.Time.GetUtcNow()) : null;
        _fanOut = new MessageFanOut(
            milters is null ? transaction.Stores : [], isOneVerdict: !policy.IsLmtp, transaction.Envelope, limits, _clock, session.Connection, services.Time);
    }

    /// <summary>True if the client probably believes that it has ended the message, although no CRLF.CRLF has arrived.</summary>
    public bool HasMissedEnd { get; private set; }

    private string Id => _transaction.Envelope.Attempt;

    public ValueTask BeginAsync() => _milters is null ? _fanOut.BeginAsync(Trace()) : ValueTask.CompletedTask;

    /// <summary>
    /// Reads the message up to the line with the final dot. Returns false if the client left before the end. No store then keeps the message.
    /// </summary>
    public async ValueTask<bool> ReceiveDottedAsync(ProtocolConnection wire)
    {
        var dots = new DotReader();

        // Correcting the line ends can double the length, so each read takes only half of ReadLength.
        var mostRead = _submitted is null ? MessageFanOut.ReadLength : MessageFanOut.ReadLength / 2;
        while (true)
        {
            var (buffer, isCompleted) = await ReadAsync(wire);
            if (buffer.IsEmpty && isCompleted)
            {
                return false;
            }

            var isWanted = _fanOut.IsWanted;
            var (before, pieceBefore) = (_submitted?.Length ?? dots.Length, _fanOut.Piece.Length);
            var part = Slice(buffer, mostRead);
            var output = isWanted ? _fanOut.Piece : null;
            var status = _submitted is null ? dots.TryRead(part, output, out var consumed) : _submitted.TryReadDotted(part, output, out consumed);
            _repeats.Read(part.Slice(0, consumed));
            wire.Input.AdvanceTo(consumed);
            HasMissedEnd = _submitted?.HasMissedEnd ?? dots.HasBareLineEnd;
            if (dots.HasBareLineEnd)
            {
                _fanOut.RefuseLines();
            }

            if (!isWanted)
            {
                _fanOut.Count((_submitted?.Length ?? dots.Length) - before);
            }
            else if (_fanOut.Piece.Length - pieceBefore is > 0 and var added)
            {
                await AddedAsync(added, isScanned: true, isLast: status == ReadStatus.Done);
            }

            if (status == ReadStatus.Done)
            {
                return true;
            }

            if (isCompleted && buffer.Length <= mostRead)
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
            var part = Slice(buffer, Math.Min(size, _submitted is null ? MessageFanOut.ReadLength : MessageFanOut.ReadLength / 2));
            var length = (int)part.Length;
            size -= length;
            _repeats.Read(part);
            if (_fanOut.IsWanted && _submitted is not null)
            {
                var before = _fanOut.Piece.Length;
                _submitted.ReadChunk(part, _fanOut.Piece);
                wire.Input.AdvanceTo(part.End);
                await AddedAsync(_fanOut.Piece.Length - before, isScanned: true, isLast: false);
            }
            else if (_fanOut.IsWanted)
            {
                part.CopyTo(_fanOut.Piece.GetSpan(length));
                _fanOut.Piece.Advance(length);
                wire.Input.AdvanceTo(part.End);
                await AddedAsync(length, isScanned: false, isLast: false);
            }
            else
            {
                wire.Input.AdvanceTo(part.End);
                _fanOut.Count(length);
            }

            if (size > 0 && isCompleted && buffer.Length == length)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Reads one BDAT chunk and drops it. Returns false if the client left.</summary>
    public static async ValueTask<bool> SkipAsync(ProtocolConnection wire, long size, SessionServices services)
    {
        using var clock = new SessionDeadline(services.Deadlines, services.Settings.Limits.RelayMessage, CancellationToken.None, CancellationToken.None);
        while (size > 0)
        {
            var (buffer, isCompleted) = await ReadAsync(wire, clock, services.Settings.Limits);
            var part = Slice(buffer, size);
            size -= part.Length;
            wire.Input.AdvanceTo(part.End);
            if (size > 0 && isCompleted)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>
    /// Sends the end of the message to the stores. Returns the answer that the client must get. SMTP has one reply, and LMTP has a reply for each recipient.
    /// </summary>
    public async ValueTask<string> AnswerAsync()
    {
        // From here on, milters and stores share one time limit, because the sender waits for all of them.
        _clock.EndWithin(_services.Settings.Limits.RelayVerdict);
        if (_submitted is not null && _fanOut.IsWanted)
        {
            var before = _fanOut.Piece.Length;
            _submitted.End(_fanOut.Piece);
            await AddedAsync(_fanOut.Piece.Length - before, isScanned: true, isLast: true);
        }

        _fanOut.Complete();
        var recipients = _transaction.Recipients;
        if ((_fanOut.Refusal ?? _notSpooled ?? (_milters is null ? null : await FilterAsync(_milters))) is { } refusal)
        {
            return Answer(MessageVerdict.ForAll(recipients, refusal));
        }

        _repeats.LeaveOut(_fanOut, isChanged: _isEdited || _submitted is { HasAdded: true });
        if (!await _fanOut.EndAsync())
        {
            return Answer(MessageVerdict.ForAll(recipients, MessageVerdict.TryAgain));
        }

        var verdict = MessageVerdict.OfStores(recipients, Id);
        _session.Messages += verdict.Replies.Exists(static reply => reply.IsPositive) ? 1 : 0;
        await _repeats.PrepareAsync(verdict);
        return Answer(verdict);
    }

    /// <summary>Call this if the client left before it read the answer to its message.</summary>
    /// <param name="isOpen">True if the connections to the stores are still open.</param>
    public ValueTask UnreadAsync(bool isOpen) => _repeats.UnreadAsync(isOpen);

    public void Dispose()
    {
        _fanOut.Dispose();
        _repeats.Dispose();
        _clock.Dispose();
    }

    private byte[] Trace() => TraceHeader.Format(
        _transaction.Helo,
        _session.Client?.Address,
        _services.Settings.HostName,
        _policy.With(_session.IsPrivate),
        Id,
        _services.Time.GetUtcNow(),
        _transaction.Recipients is [var only] ? only.Address : null,
        _policy.IsAuthenticated && _services.Settings.Submission.TraceUser ? _session.User : null);

    private async ValueTask AddedAsync(int count, bool isScanned, bool isLast)
    {
        if (_milters is not null && _fanOut.Refusal is null && _notSpooled is null)
        {
            _notSpooled = await _milters.AppendAsync(_fanOut.Piece.AsOctets()[^count..]);
        }

        await _fanOut.AddedAsync(count, isScanned, isLast);
    }

    // Shows the message to the milters, and then sends it to the stores without its end (the final dot or BDAT LAST). Returns null if the caller may now send
    // the end. Otherwise returns the reply for the client. The reply is 250 if a milter discarded the message.
    private async ValueTask<RelayReply?> FilterAsync(MilterChain chain)
    {
        var envelope = new EditedEnvelope(_transaction.Envelope, _transaction.Recipients.Select(recipient => recipient.Address), _services.Settings.HostName);
        var judged = await chain.JudgeAsync(envelope);
        if (judged.Message is not { } message || envelope.Recipients.Count == 0)
        {
            return judged.Refusal ?? MessageVerdict.Accepted(Id);
        }

        if (chain.HasRefusedRecipients || envelope.IsEdited || _services.Time.GetElapsedTime(_startedAt) > StorePatience)
        {
            if (await _transaction.BeginAgainAsync(envelope.Envelope, envelope.Recipients, IsNeeded, _clock) is { } refusal)
            {
                return refusal;
            }
        }

        _isEdited = message.IsEdited;
        _fanOut.SendTo(_transaction.Stores);
        if (_fanOut.Refusal is { } late)
        {
            return late;
        }

        await _fanOut.BeginAsync(message.IsEdited ? default : Trace());
        if (message.IsEdited)
        {
            await _fanOut.PassOnAsync(message.Header.ToOctets(Trace()));
        }

        var piece = new byte[MessageFanOut.PieceLength];
        for (var position = message.IsEdited ? message.BodyStart : 0; ;)
        {
            var length = await chain.ReadAsync(message.Body, position, piece);
            if (length <= 0)
            {
                // If the disk has failed, the end of the message is not sent, so that no store keeps the message.
                return length < 0 ? RelayReply.Of(ProxyFailure.StoreTemporaryFailure) : null;
            }

            if (!_fanOut.IsWanted)
            {
                // The message can no longer be delivered, so the rest is not sent. EndAsync determines the answer to the client.
                return null;
            }

            position += length;
            await _fanOut.PassOnAsync(piece.AsMemory(0, length));
        }

        bool IsNeeded(string address, RelayReply reply)
        {
            if (envelope.IsAdded(address))
            {
                MilterLog.NotAdded(_services.Logger, _session.Listener.Name, _session.Id, address, $"{reply.Code} {reply.Text}");
            }

            return !envelope.IsAdded(address);
        }
    }

    private static ReadOnlySequence<byte> Slice(in ReadOnlySequence<byte> buffer, long most) => buffer.Length <= most ? buffer : buffer.Slice(0, most);

    private static async ValueTask<(ReadOnlySequence<byte> Buffer, bool IsCompleted)> ReadAsync(
        ProtocolConnection wire, SessionDeadline clock, LimitOptions limits)
    {
        using var idle = clock.Within(limits.RelayIdle);
        var result = await wire.Input.ReadAsync(clock.Token);
        return (result.Buffer, result.IsCompleted);
    }

    private ValueTask<(ReadOnlySequence<byte> Buffer, bool IsCompleted)> ReadAsync(ProtocolConnection wire) =>
        ReadAsync(wire, _clock, _services.Settings.Limits);

    private string Answer(MessageVerdict verdict)
    {
        var answer = verdict.Answer;
        _services.Metrics.Relayed(_session.Listener.Name, answer.Code);
        if (_services.Logger.IsEnabled(LogLevel.Information))
        {
            SessionLog.Relayed(
                _services.Logger, _session.Listener.Name, Id, _session.Id, _transaction.Envelope.Sender, verdict.ToReport(_transaction.Stores), _fanOut.Size,
                $"{answer.Code} {answer.Text}");
        }

        return verdict.ToLines(_policy.IsLmtp);
    }
}
