namespace MailProxy.Proxy.Milter;

/// <summary>
/// A message that milters must accept before any store gets it. The message is kept while it arrives. When it is complete, the milters check it and may change
/// it.
/// </summary>
/// <param name="clock">The deadline for the whole message.</param>
internal sealed class MilteredMessage(MilterChain chain, RelayTransaction transaction, SessionContext session, RelayServices services, SessionDeadline clock)
    : IMessageSink
{
    // If the milters take longer than one minute, the stores may have stopped waiting. The proxy then starts its transactions with the stores again. Stores
    // should wait 5 minutes for the next command (RFC 5321 4.5.3.2.7), but some wait less.
    private static readonly TimeSpan StorePatience = TimeSpan.FromMinutes(1);

    private readonly long _startedAt = services.Time.GetTimestamp();

    // The reply to the client if there was no room to keep the message, otherwise null.
    private RelayReply? _notSpooled;

    // A milter's connection has two buffers for a piece of the body.
    public int HeldBytes => 128 * 1024;

    public bool IsEdited { get; private set; }

    public ValueTask BeginAsync(RelayMessage message) => ValueTask.CompletedTask;

    public async ValueTask TakeAsync(RelayMessage message, MessagePiece piece, int count, bool isLast)
    {
        _notSpooled ??= await chain.AppendAsync(piece.AsOctets()[^count..]);
        piece.Clear();
    }

    public ValueTask<RelayReply?> CompleteAsync(RelayMessage message, MessagePiece piece) => FilterAsync(message);

    public void Dispose()
    {
        // The spool belongs to the chain.
    }

    /// <summary>Shows the message to the milters. Then sends it to the stores, but without its end (the final dot or BDAT LAST).</summary>
    /// <returns>Null if the caller may now send the end. Otherwise the reply for the client, which is 250 if a milter discarded the message.</returns>
    private async ValueTask<RelayReply?> FilterAsync(RelayMessage output)
    {
        if (_notSpooled is not null)
        {
            return _notSpooled;
        }

        var envelope = new EditedEnvelope(transaction.Envelope, transaction.Recipients.ConvertAll(recipient => recipient.Address), services.Settings.HostName);
        var judged = await chain.JudgeAsync(envelope);
        if (judged.Message is not { } message || envelope.Recipients.Count == 0)
        {
            return judged.Refusal ?? MessageVerdict.Accepted(transaction.Envelope.Attempt);
        }

        if (chain.HasRefusedRecipients || envelope.IsEdited || services.Time.GetElapsedTime(_startedAt) > StorePatience)
        {
            if (await BeginAgainAsync(envelope) is { } refusal)
            {
                return refusal;
            }
        }
        else if (transaction.HasPaused && await transaction.ResumeAsync(clock) is { } putOff)
        {
            return putOff;
        }

        IsEdited = message.IsEdited;
        if (output.UseStores() is { } late)
        {
            return late;
        }

        await output.BeginAtStoresAsync(message.IsEdited ? default : output.Trace());
        if (message.IsEdited)
        {
            await output.PassOnAsync(message.Header.ToOctets(output.Trace()));
        }

        var piece = new byte[MessagePiece.FullLength];
        for (var position = message.IsEdited ? message.BodyStart : 0; ;)
        {
            var length = await chain.ReadAsync(message.Body, position, piece);
            if (length <= 0)
            {
                // If the disk has failed, the end of the message is not sent, so that no store keeps the message.
                return length < 0 ? RelayReply.Of(ProxyFailure.StoreTemporaryFailure) : null;
            }

            if (!output.IsWanted)
            {
                // The message can no longer be delivered, so the rest is not sent. The caller determines the answer to the client.
                return null;
            }

            position += length;
            await output.PassOnAsync(piece.AsMemory(0, length));
        }
    }

    // Begins the transactions with the stores again. No store has got a part of the message yet. Returns the reply if the message is refused, otherwise null.
    private async ValueTask<RelayReply?> BeginAgainAsync(EditedEnvelope envelope)
    {
        var before = new Dictionary<string, Recipient>(StringComparer.OrdinalIgnoreCase);
        transaction.Recipients.ForEach(recipient => before[recipient.Address] = recipient);
        var recipients = new List<Recipient>();
        foreach (var address in envelope.Recipients)
        {
            var old = before.GetValueOrDefault(address);
            recipients.Add(new Recipient(address) { Notify = old?.Notify, OriginalRecipient = old?.OriginalRecipient });
        }

        IReadOnlyList<RelayReply> replies;
        try
        {
            replies = await transaction.BeginAgainAsync(envelope.Envelope, recipients, clock);
        }
        catch (OperationCanceledException) when (clock.Token.IsCancellationRequested)
        {
            const string Detail = "the time of Limits:RelayVerdict ended before the stores had accepted its recipients again";
            return RelayLog.Fail(services, session, recipients[0].Address, new FailureReport(ProxyFailure.StoreTimeout, Detail, null));
        }

        foreach (var (recipient, reply) in recipients.Zip(replies).Where(static pair => !pair.Second.IsPositive))
        {
            if (reply.IsTemporary)
            {
                return reply;
            }

            if (!envelope.IsAdded(recipient.Address))
            {
                // The store accepted this recipient a moment ago. The problem may be gone when the sender retries, so the refusal is temporary.
                return RelayReply.Of(ProxyFailure.StoreTemporaryFailure);
            }

            // Refusing the message would not help, because the milter would add this recipient again when the sender retries.
            MilterLog.NotAdded(services.Logger, session.Listener.Name, session.Id, recipient.Address, $"{reply.Code} {reply.Text}");
        }

        return await transaction.BeginMessageAsync();
    }
}
