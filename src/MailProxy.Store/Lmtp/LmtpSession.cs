namespace MailProxy.Store.Lmtp;

/// <summary>One LMTP connection: the command loop, the command table, and the state that the commands share.</summary>
internal sealed class LmtpSession(
    ConnectionContext connection, IStoreEngine engine, StoreAccess access, LmtpServerOptions options, ILogger logger, TimeProvider time) : IAsyncDisposable
{
    // The maximum length of a command line in octets. RFC 5321 4.5.3.1.4 allows 512 octets, but SIZE, BODY, SMTPUTF8 and XCLIENT's attributes need more.
    private const int LineLimit = 2_048;

    private static readonly FrozenDictionary<string, Func<LmtpSession, ReadOnlySequence<byte>, ValueTask>> Commands =
        new Dictionary<string, Func<LmtpSession, ReadOnlySequence<byte>, ValueTask>>
        {
            ["LHLO"] = static (session, argument) => session.HelloAsync(argument),
            ["STARTTLS"] = static (session, argument) => session.StartTlsAsync(argument),
            ["XCLIENT"] = static (session, argument) => session.IdentifyAsync(argument),
            ["MAIL"] = static (session, argument) => session.MailAsync(argument),
            ["RCPT"] = static (session, argument) => session.Transaction.Recipient(argument),
            ["DATA"] = static (session, argument) => session.Transaction.DataAsync(argument),
            ["BDAT"] = static (session, argument) => session.Transaction.ChunkAsync(argument),
            [Xrepeat.Name] = static async (session, argument) => await session.Reply(
                session.OffersRepeats ? await RepeatCommand.RunAsync(session, argument) : new(500, "5.5.1 Unknown command.")),
            ["RSET"] = static async (session, _) =>
            {
                await session.Transaction.ResetAsync();
                session.Write(250, "2.0.0 OK");
            },
            ["NOOP"] = static (session, _) => session.Say(250, "2.0.0 OK"),
            ["VRFY"] = static (session, _) => session.Say(252, "2.1.5 Cannot VRFY user, but will accept message and attempt delivery."),
            ["QUIT"] = static (session, _) =>
            {
                session.End("client (QUIT)");
                return session.Say(221, "2.0.0 Bye.");
            },
        }.ToFrozenDictionary();

    private readonly long _start = time.GetTimestamp();
    private bool _hasGreeted;
    private string? _end;
    private int _junk;

    public LineConnection Peer { get; } = new(connection, options.WriteLimit, time);

    public IStoreEngine Engine => engine;

    public LmtpServerOptions Options => options;

    public ILogger Logger => logger;

    public TimeProvider Time => time;

    /// <summary>
    /// The original client for which the proxy delivers (XCLIENT), as text for log lines. If no proxy has named a client, the value is ForwardedClient.None.
    /// </summary>
    public string Origin { get; private set; } = ForwardedClient.None;

    private LmtpTransaction Transaction => field ??= new(this);

    private bool IsTrusted => access.IsTrusted(Peer.Connection);

    private bool OffersRepeats => IsTrusted && engine.KnowsRepeats;

    private bool MayStartTls => options.StartTls is not null && Peer.Tls is { IsEncrypted: false };

    public async Task RunAsync(CancellationToken stop)
    {
        Greet();
        while (_end is null)
        {
            var read = await Peer.ReadLineAsync(LineLimit, options.IdleLimit, stop);
            switch (read.Status)
            {
                case LineReadStatus.Done:
                    await ServeAsync(read.Line);
                    break;
                case LineReadStatus.Malformed:
                    await Refuse(500, "5.5.2 Lines must end in CRLF and must not contain NUL.");
                    break;
                case LineReadStatus.TooLong:
                    SayGoodbye(500, "5.5.6 Line too long, goodbye.", "line too long");
                    break;
                case LineReadStatus.Idle:
                    SayGoodbye(421, "4.4.2 Idle for too long, goodbye.", "idle");
                    break;
                case LineReadStatus.Stopping:
                    SayGoodbye(421, "4.3.2 This server is shutting down, please connect again.", "shutdown");
                    break;
                default:
                    End("client");
                    break;
            }
        }

        await Peer.FlushAsync();
        LmtpLog.Ended(logger, Peer.Name, Origin, _end, Transaction.Delivered, time.GetElapsedTime(_start).TotalSeconds);
    }

    public ValueTask Say(int code, string text)
    {
        Write(code, text);
        return ValueTask.CompletedTask;
    }

    /// <summary>Sends a reply. Too many negative replies in a row end the session.</summary>
    public ValueTask Reply(LmtpReply reply)
    {
        if (!reply.IsPositive)
        {
            return Refuse(reply.Code, reply.Text);
        }

        _junk = 0;
        return Say(reply.Code, reply.Text);
    }

    /// <summary>Sends a negative reply. Too many negative replies in a row end the session.</summary>
    public ValueTask Refuse(int code, string text)
    {
        Write(code, text);
        if (++_junk >= options.JunkLimit)
        {
            SayGoodbye(421, "4.7.0 Too many errors, goodbye.", "too many errors");
        }

        return ValueTask.CompletedTask;
    }

    public void SayGoodbye(int code, string text, string why)
    {
        Write(code, text);
        End(why);
    }

    /// <summary>Ends the session after the current command.</summary>
    public void End(string why) => _end ??= why;

    /// <summary>Drops a message that was not delivered.</summary>
    public ValueTask DisposeAsync()
    {
        Peer.Dispose();
        return Transaction.ResetAsync();
    }

    // HELO and EHLO count as unknown commands, because LMTP forbids them (RFC 2033 4.1).
    private ValueTask ServeAsync(byte[] line) =>
        SmtpCommand.TryParse(new ReadOnlySequence<byte>(line), out var command) == ReadStatus.Done && Commands.TryGetValue(command.Verb, out var run)
            ? run(this, command.Argument) : Refuse(500, "5.5.1 Unknown command.");

    private void Greet() => Write(220, $"{options.HostName} LMTP");

    private void Write(int code, string text) => Peer.Write(SmtpReplyWriter.Format(code, [text]));

    private async ValueTask HelloAsync(ReadOnlySequence<byte> argument)
    {
        if (argument.IsEmpty)
        {
            await Refuse(501, "5.5.4 LHLO needs your host name.");
            return;
        }

        await Transaction.ResetAsync();
        _hasGreeted = true;
        var lines = new List<string>
        {
            options.HostName, "PIPELINING", "ENHANCEDSTATUSCODES", "8BITMIME", "SMTPUTF8", "CHUNKING", $"{Xorcpt.Name} {Xorcpt.Each}",
            string.Create(CultureInfo.InvariantCulture, $"SIZE {options.MessageSizeLimit}"),
        };
        if (MayStartTls)
        {
            lines.Add("STARTTLS");
        }

        if (IsTrusted)
        {
            lines.Add("XCLIENT ADDR PORT SESSION TTL");
        }

        if (OffersRepeats)
        {
            lines.Add(Xrepeat.Name);
        }

        Peer.Write(SmtpReplyWriter.Format(250, lines));
    }

    private async ValueTask StartTlsAsync(ReadOnlySequence<byte> argument)
    {
        if (!MayStartTls || !argument.IsEmpty)
        {
            await (argument.IsEmpty ? Refuse(502, "5.5.1 TLS is not available.") : Refuse(501, "5.5.1 STARTTLS takes no argument."));
            return;
        }

        await Say(220, "2.0.0 Begin TLS now.");
        if (await Peer.StartTlsAsync(options.StartTls!, options.HandshakeLimit) is { } failure)
        {
            End(failure);
            return;
        }

        // After the TLS handshake, the server must forget everything that the client sent before (RFC 3207 4.2).
        await RestartAsync(ForwardedClient.None);
    }

    private async ValueTask IdentifyAsync(ReadOnlySequence<byte> argument)
    {
        if (!IsTrusted)
        {
            await Refuse(550, "5.7.1 XCLIENT is for trusted proxies.");
        }
        else if (Transaction.IsOpen)
        {
            await Refuse(503, "5.5.1 XCLIENT is not allowed within a transaction.");
        }
        else if (Xclient.TryParse(argument, out var xclient) != ReadStatus.Done)
        {
            await Refuse(501, "5.5.4 Invalid XCLIENT attributes.");
        }
        else
        {
            // After XCLIENT, the session starts again with a greeting, as in Postfix (XCLIENT_README).
            await RestartAsync(ForwardedClient.Describe(xclient!));
            Greet();
        }
    }

    private ValueTask RestartAsync(string origin)
    {
        Origin = origin;
        _hasGreeted = false;
        return Transaction.ResetAsync();
    }

    private ValueTask MailAsync(ReadOnlySequence<byte> argument)
    {
        if (!_hasGreeted)
        {
            return Refuse(503, "5.5.1 Send LHLO first.");
        }

        if (IsTrusted)
        {
            return Transaction.MailAsync(argument);
        }

        // The client may be a proxy that the settings lack, and a 5xx would make it bounce all mail.
        LmtpLog.NotTrusted(logger, Peer.Name);
        return MayStartTls
            ? Refuse(530, "5.7.0 Start TLS with a client certificate first.")
            : Refuse(451, "4.7.1 This store accepts mail only from its proxies.");
    }
}
