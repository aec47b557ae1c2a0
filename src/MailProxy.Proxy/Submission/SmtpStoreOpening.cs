namespace MailProxy.Proxy.Submission;

/// <summary>The first part of every SMTP and LMTP session with a store: greeting, EHLO or LHLO, STARTTLS, XCLIENT.</summary>
internal static class SmtpStoreOpening
{
    private static readonly ParsedReplyCache<SmtpStoreReply> Replies = new(SmtpStoreReply.TryRead);

    /// <summary>Runs the dialogue with the store until the proxy can send AUTH or MAIL. Returns the store's extensions.</summary>
    public static async ValueTask<Outcome<SmtpExtensions>> OpenAsync(
        ProtocolConnection store, StoreLeg leg, string hello, bool tellClientAddress, CancellationToken cancellationToken) =>
        await OpenAsync(store, (await ReadAsync(store, cancellationToken)).Value?.Reply, leg, hello, tellClientAddress, cancellationToken);

    /// <summary>Does the same after the caller has read the greeting, which is null if it was invalid.</summary>
    public static async ValueTask<Outcome<SmtpExtensions>> OpenAsync(
        ProtocolConnection store, SmtpReply? greeting, StoreLeg leg, string hello, bool tellClientAddress, CancellationToken cancellationToken)
    {
        if (greeting is not { Code: 220 })
        {
            return Fault(greeting, "greeting");
        }

        leg.Attempts?.Greeted();

        await SayHelloAsync(store, hello, leg.HostName, cancellationToken);
        var offered = OffersOf((await ReadAsync(store, cancellationToken)).Value, hello);
        if (!offered.IsDone || leg.UpgradeWith is null)
        {
            return offered.IsDone ? await IdentifyAsync(store, leg, hello, offered.Value, tellClientAddress, cancellationToken) : offered;
        }

        if (!offered.Value.Has("STARTTLS"))
        {
            return Outcome<SmtpExtensions>.Failed(ProxyFailure.StoreTlsFailed, "the store does not offer STARTTLS");
        }

        await store.SendAsync("STARTTLS\r\n", cancellationToken);
        var reply = (await ReadAsync(store, cancellationToken)).Value?.Reply;
        if (reply is not { Code: 220 })
        {
            return Outcome<SmtpExtensions>.Failed(ProxyFailure.StoreTlsFailed, $"STARTTLS: {reply?.Code}");
        }

        var outcome = await store.Connection.Tls()!.BecomeClientAsync(leg.UpgradeWith, cancellationToken);
        if (HandshakeProblem.ReportOf(store.Connection, outcome) is { } failure)
        {
            return Outcome<SmtpExtensions>.Failed(failure);
        }

        await SayHelloAsync(store, hello, leg.HostName, cancellationToken);
        offered = OffersOf((await ReadAsync(store, cancellationToken)).Value, hello);
        return offered.IsDone ? await IdentifyAsync(store, leg, hello, offered.Value, tellClientAddress, cancellationToken) : offered;
    }

    /// <summary>Reads a reply. The result has a value only if the reply is valid.</summary>
    public static ValueTask<WireRead<SmtpStoreReply>> ReadAsync(ProtocolConnection store, CancellationToken cancellationToken) =>
        store.ReadAsync(Replies.Parser, cancellationToken);

    private static ValueTask<bool> SayHelloAsync(ProtocolConnection store, string hello, string hostName, CancellationToken cancellationToken) =>
        store.Write(hello).Write(" "u8).Write(hostName).SendAsync("\r\n", cancellationToken);

    private static Outcome<SmtpExtensions> OffersOf(SmtpStoreReply? read, string hello) =>
        read is { Reply.Code: 250 } ? read.Extensions : Fault(read?.Reply, hello);

    /// <summary>
    /// Tells the store the client's IP address with XCLIENT. This happens only over TLS, and only if <paramref name="tellClientAddress"/> is true and the store
    /// offers XCLIENT. After XCLIENT the session begins again: the store sends another greeting, and needs EHLO or LHLO again.
    /// </summary>
    public static ValueTask<Outcome<SmtpExtensions>> IdentifyAsync(
        ProtocolConnection store, StoreLeg leg, string hello, SmtpExtensions offered, bool tellClientAddress, CancellationToken cancellationToken) =>
        tellClientAddress && leg.Client is not null && store.Connection.Tls() is { IsEncrypted: true }
        && offered.Parameters("XCLIENT") is { } names && StoreXclient.OfSmtp(leg, names) is { Length: > 0 } said
            ? IdentifyAsync(store, leg, hello, said, cancellationToken)
            : new(offered);

    private static async ValueTask<Outcome<SmtpExtensions>> IdentifyAsync(
        ProtocolConnection store, StoreLeg leg, string hello, string said, CancellationToken cancellationToken)
    {
        await store.SendAsync($"XCLIENT {said}\r\n", cancellationToken);
        var reply = (await ReadAsync(store, cancellationToken)).Value?.Reply;
        if (reply is not { Code: 220 })
        {
            return Fault(reply, "XCLIENT");
        }

        await SayHelloAsync(store, hello, leg.HostName, cancellationToken);
        return OffersOf((await ReadAsync(store, cancellationToken)).Value, hello);
    }

    private static Outcome<SmtpExtensions> Fault(SmtpReply? reply, string stage) => reply switch
    {
        { Code: >= 400 and < 500 } => Outcome<SmtpExtensions>.Failed(ProxyFailure.StoreTemporaryFailure, $"{stage}: {reply.Code} {reply.Lines[^1]}"),
        _ => Outcome<SmtpExtensions>.Failed(
            ProxyFailure.StoreProtocolError, $"{stage}: {(reply is null ? "no valid answer" : $"{reply.Code} {reply.Lines[^1]}")}"),
    };
}

/// <summary>A store's reply. If it answers EHLO or LHLO, it also lists the store's extensions.</summary>
internal sealed record SmtpStoreReply(SmtpReply Reply)
{
    private const int Limit = 16_384;

    private SmtpExtensions? _extensions;

    /// <summary>The store's extensions: all lines of the reply except the first.</summary>
    public SmtpExtensions Extensions => _extensions ??= new SmtpExtensions(Reply.Lines.Skip(1));

    public static ReadStatus TryRead(in ReadOnlySequence<byte> buffer, out SmtpStoreReply? value, out SequencePosition end)
    {
        var status = SmtpReply.TryRead(buffer, Limit, out var reply, out end);
        value = status == ReadStatus.Done ? new(reply!) : null;
        return status;
    }
}
