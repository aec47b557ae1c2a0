using MailProxy.Store.Sieve;
using MailProxy.Transport.Connections;

namespace MailProxy.Store.Lmtp;

/// <summary>
/// A message that is being received. All recipients share one draft, which is written as the octets arrive. After an error, the rest of the message is read and
/// ignored. The client gets the error as the final reply. Disposing a message that was not delivered deletes it.
/// </summary>
internal sealed class LmtpMessage(LineConnection peer, IStoreEngine engine, LmtpEnvelope envelope, long sizeLimit, IMessageDraft draft) : IAsyncDisposable
{
    private readonly LineEndScanner _lineEnds = new();
    private readonly CopyDigest? _copy = engine.KnowsRepeats ? new(envelope.Sender) : null;

    /// <summary>The number of octets received from the client. Header fields that the store adds do not count.</summary>
    public long Size { get; private set; }

    /// <summary>The reply that refuses the message, or null as long as the message can be delivered.</summary>
    public LmtpReply? Refusal { get; private set; }

    /// <summary>The recipients who were left out of the delivery, and the reply for each of them.</summary>
    public Dictionary<string, LmtpReply> Excluded { get; } = new(StringComparer.Ordinal);

    /// <summary>The recipients for whom the message was not stored again, because they already had it from an earlier attempt.</summary>
    public IReadOnlyList<string> Repeats { get; private set; } = [];

    /// <summary>The engine's error that caused <see cref="Refusal"/>, for the log.</summary>
    public Exception? Fault { get; private set; }

    /// <summary>Begins to receive a message. Throws if the engine cannot take a message now.</summary>
    public static async ValueTask<LmtpMessage> BeginAsync(LineConnection peer, IStoreEngine engine, LmtpEnvelope envelope, long sizeLimit)
    {
        var message = new LmtpMessage(peer, engine, envelope, sizeLimit, await engine.BeginMessageAsync(CancellationToken.None));

        // The server that makes the final delivery adds Return-Path (RFC 5321 4.4). A mail address cannot contain line ends, so it cannot inject header fields.
        // Delivered-To (as in Postfix and Dovecot) is added only if there is a single recipient. Several recipients share one stored message, and must not see
        // each other's addresses.
        var deliveredTo = envelope.Recipients.TrueForAll(other => other == envelope.Recipients[0]) ? $"Delivered-To: {envelope.Recipients[0]}\r\n" : "";
        await message.WriteThroughAsync(Encoding.UTF8.GetBytes($"Return-Path: <{envelope.Sender}>\r\n{deliveredTo}"));
        return message;
    }

    public static LmtpReply TooLarge(long sizeLimit) => new(552, $"5.3.4 The message is larger than {sizeLimit} octets.");

    /// <summary>Returns the LMTP reply for an error of the engine.</summary>
    public static LmtpReply Describe(Exception fault) => fault is StoreFaultException { Kind: var kind }
        ? kind switch
        {
            StoreFaultKind.DiskFull => new(452, "4.3.1 The store is full, please try again later."),
            StoreFaultKind.Limit => new(552, "5.3.4 The message exceeds a limit of this store."),
            StoreFaultKind.UserHeld => new(450, "4.2.1 This user is being moved, please try again in a moment."),
            StoreFaultKind.UserMoved => fault is StoreFaultException { Referral: { LmtpPort: { } port } to, User: var user }
                ? new(550, $"5.2.900 {Referrals.Lmtp(user, to.Host, port)}")
                : new(450, "4.2.1 This user is on another server, please try again later."),
            _ => new(451, "4.3.0 The store failed, please try again later."),
        }
        : new(451, "4.3.0 The store failed, please try again later.");

    /// <summary>Writes octets of a BDAT chunk and checks their line ends.</summary>
    public ValueTask WriteChunkAsync(ReadOnlyMemory<byte> octets)
    {
        _lineEnds.Scan(octets.Span);
        return WriteAsync(octets);
    }

    public async ValueTask WriteAsync(ReadOnlyMemory<byte> octets)
    {
        Size += octets.Length;
        if (Size > sizeLimit)
        {
            Refusal ??= TooLarge(sizeLimit);
        }

        if (Refusal is null)
        {
            _copy?.Append(octets.Span);
            await WriteThroughAsync(octets);
        }
    }

    /// <summary>
    /// Permanently refuses a message that has a bare CR or LF (RFC 5321 2.3.8). At a bare CR or LF, another server could see the end of the message, and take
    /// the rest for commands (SMTP smuggling).
    /// </summary>
    public void RefuseLineEnds() => Refusal ??= new(554, "5.6.0 Lines must end in CRLF; a bare CR or LF is not accepted.");

    /// <summary>Delivers the complete message to all recipients whom this store serves. After a positive reply, the message is durable.</summary>
    public async ValueTask<LmtpReply> DeliverAsync()
    {
        _lineEnds.End();
        if (_lineEnds.HasBareLineEnd)
        {
            RefuseLineEnds();
        }

        if (Refusal is null)
        {
            try
            {
                // Completing the draft may read its file again, which waits for the disk.
                await LeaveForDiskAsync(0);

                // The delivery continues even if the client disconnects.
                await draft.CompleteAsync(CancellationToken.None);
                var id = _copy is null ? null : new DeliveryId(_copy.End(), envelope.Attempt, envelope.ForFilters);
                await DeliverAsync(StoreEngine.Distinct(envelope.Recipients), id);
            }
            catch (Exception exception)
            {
                Fail(exception);
            }
        }

        return Refusal ?? new(250, "2.1.5 Delivered");
    }

    /// <summary>Looks at the delivered message. Returns false if it cannot be read.</summary>
    public async ValueTask<bool> HasMessageIdAsync()
    {
        await peer.LeaveHomeAsync();
        try
        {
            return draft is MessageDraft file
                && new SieveMessage(envelope.Sender, file.Size, file.OpenContent).Values("Message-ID").Any(id => id is not ("" or "<>"));
        }
        catch (Exception error) when (error is IOException or StoreFaultException or CutViewException)
        {
            return false;
        }
    }

    // Delivers to all recipients whom this store serves. A recipient whose move began after RCPT gets a separate reply.
    private async ValueTask DeliverAsync(List<string> recipients, DeliveryId? copy)
    {
        while (recipients.Count > 0)
        {
            try
            {
                ValueTask<IReadOnlyList<string>> delivering;
                using (peer.Connection.BeginFromHome())
                {
                    delivering = engine.FilterAndDeliverAsync(draft, envelope.ForFilters, recipients, copy, CancellationToken.None);
                }

                Repeats = await delivering;
                return;
            }
            catch (StoreFaultException fault) when (fault.Kind is StoreFaultKind.UserHeld or StoreFaultKind.UserMoved && recipients.Remove(fault.User))
            {
                // A recipient who is being moved gets a temporary reply. A 550 would bounce a message that the sender's next attempt could deliver.
                Excluded[fault.User] = Describe(fault) is { Code: < 500 } temporary
                    ? temporary : new(450, "4.2.1 This user is being moved, please try again in a moment.");
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        _copy?.Dispose();
        await LeaveForDiskAsync(0);
        await draft.DisposeAsync();
    }

    private async ValueTask WriteThroughAsync(ReadOnlyMemory<byte> octets)
    {
        try
        {
            await LeaveForDiskAsync(octets.Length);
            await draft.WriteAsync(octets, CancellationToken.None);
        }
        catch (Exception exception)
        {
            Fail(exception);
        }
    }

    private ValueTask LeaveForDiskAsync(int octets) => draft.WaitsForDisk(octets) ? peer.LeaveHomeAsync() : ValueTask.CompletedTask;

    private void Fail(Exception fault)
    {
        Fault ??= fault;
        Refusal ??= Describe(fault);
    }
}
