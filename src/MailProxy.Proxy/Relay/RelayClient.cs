namespace MailProxy.Proxy.Relay;

/// <summary>
/// Reads the client's lines and sends the replies, with PIPELINING (RFC 2920 3.2). If several lines arrive together, their replies are collected. They are sent
/// before the proxy waits for another line. Also finds out whether the client has read the answer to its last message.
/// </summary>
internal sealed class RelayClient(ProtocolConnection wire, SessionContext session, DialogueSettings settings, RelayServices services) : IDisposable
{
    // The maximum length of a command in bytes. RFC 5321 4.5.3.1.4 asks for 512, but parameters of extensions and long addresses in UTF-8 need more.
    private const int LineLimit = 2_048;

    // The time to wait before checking whether the client has read an answer. For nearly all clients, a network round trip takes less than this.
    private static readonly TimeSpan RoundTrip = TimeSpan.FromSeconds(1);

    private byte[]? _ahead;

    // The last message that was answered. The client may not have read the answer yet.
    private RelayMessage? _lastMessage;
    private bool _closedBeforeAnswer;

    public SenderPace Pace { get; } = new(session.Connection, services);

    /// <exception cref="OperationCanceledException">The node is shutting down, or the client sent nothing for <see cref="LimitOptions.RelayIdle"/>.</exception>
    public ValueTask<WireRead<byte[]>> NextLineAsync(CancellationToken cancellationToken)
    {
        if (_ahead is not { } line)
        {
            return Pace.WaitAsync(wire.ReadLineAsync(LineLimit, cancellationToken));
        }

        cancellationToken.ThrowIfCancellationRequested();
        _ahead = null;
        return new(new WireRead<byte[]>(WireStatus.Done, line));
    }

    /// <summary>
    /// Returns the client's next line if it has already arrived, otherwise null. The line stays unread until <see cref="TakeAhead"/> is called.
    /// </summary>
    public byte[]? PeekAhead()
    {
        if (_ahead is null && wire.TryReadLine(LineLimit, out var line))
        {
            _ahead = line;
        }

        return _ahead;
    }

    public void TakeAhead() => _ahead = null;

    /// <summary>Sends a reply. Returns false if the client has left, or has not read its replies for a long time.</summary>
    /// <param name="reply">The reply with its CRLF, or an empty text to send only the waiting replies.</param>
    /// <param name="isAtOnce">
    /// True to send the reply at once. If false and more commands have already arrived, the reply may be held back and sent together with their replies.
    /// </param>
    public ValueTask<bool> AnswerAsync(string reply, bool isAtOnce)
    {
        wire.Write(reply);
        if (!isAtOnce && PeekAhead() is not null)
        {
            return new(true);
        }

        var sending = wire.FlushAsync(CancellationToken.None);
        return sending.IsCompletedSuccessfully ? sending : Pace.WaitAsync(FinishAsync(sending.AsTask()));
    }

    /// <summary>Sends the answer to a message. Returns false if the client has left.</summary>
    public async ValueTask<bool> AnswerMessageAsync(string reply, RelayMessage message)
    {
        (_lastMessage, _closedBeforeAnswer) = (message, session.Connection.ConnectionClosed.IsCancellationRequested);
        if (await AnswerAsync(reply, isAtOnce: true))
        {
            return true;
        }

        await message.UnreadAsync(isOpen: true);
        return false;
    }

    /// <summary>
    /// Checks whether the client has read the answer to its last message. A client that gave up waiting has closed its connection, and will repeat the message.
    /// A client that closed only its sending side still reads. To tell the two cases apart, the proxy sends one more reply, which fails if the whole connection
    /// is closed.
    /// </summary>
    /// <returns>True if the session is over. The client then needs no further reply.</returns>
    /// <param name="line">The line that the client sent after the message.</param>
    public async ValueTask<bool> HasLeftAsync(WireRead<byte[]> line)
    {
        var message = _lastMessage;
        _lastMessage = null;

        // The check is needed in only two cases. Either the read found the connection closed, or it found QUIT from a client that closed before the answer was
        // sent. After any other command, the client counts as still connected.
        var isClosed = line.Status == WireStatus.Closed;
        if (message is null || !(isClosed || (_closedBeforeAnswer && line.Value is { } octets && Ascii.EqualsIgnoreCase(octets, "QUIT"u8))))
        {
            return false;
        }

        try
        {
            await Task.Delay(RoundTrip, services.Time, settings.Deadline.Token);
        }
        catch (OperationCanceledException)
        {
            // The node is shutting down, so there is no time for the check. Most likely the client has read the answer.
            return false;
        }

        session.EndedBy = isClosed ? "client closed" : "quit";
        if (!await ProbeAsync("221 2.0.0 Bye.\r\n"))
        {
            await message.UnreadAsync(isOpen: false);
        }

        return true;
    }

    /// <summary>Writes the last reply, which is sent when the connection ends.</summary>
    public void WriteLast(string reply) => wire.Write(reply);

    /// <summary>Reads one BDAT chunk and drops it. Returns false if the client left.</summary>
    public ValueTask<bool> SkipChunkAsync(long size) => Pace.WaitAsync(ClientContent.SkipChunkAsync(wire, size, settings.Deadline, services));

    public void Dispose() => Pace.Dispose();

    // Sends a last reply. Returns false if the client had reset the connection, as it does when an answer stays unread.
    private async ValueTask<bool> ProbeAsync(string reply)
    {
        if (session.Connection is not IHalfCloseFeature socket)
        {
            // This must be a single write. A client that has read all and closed answers it with a reset, so a second
            // write, such as TLS's close_notify, would fail too.
            return await IsSentAsync(wire.SendAsync(reply, CancellationToken.None));
        }

        // The Linux transport reports the result only of a last write. That also fails if the client has read all, and has
        // closed without close_notify. So with TLS a second sign is needed.
        var mayHaveRead = session.IsPrivate && !_closedBeforeAnswer && socket.MayListen;
        return await IsSentAsync(wire.EndAsync(reply)) || mayHaveRead;
    }

    private async ValueTask<bool> IsSentAsync(ValueTask<bool> sending)
    {
        try
        {
            return await sending.AsTask().WaitAsync(settings.Limits.Goodbye, services.Time);
        }
        catch (TimeoutException)
        {
            // The client is still connected, but does not read any more.
            return true;
        }
    }

    // Keeps waiting even if the node is shutting down, because the client must get its answer.
    private async ValueTask<bool> FinishAsync(Task<bool> sending)
    {
        try
        {
            await sending.WaitAsync(settings.Limits.RelayIdle, services.Time);
        }
        catch (TimeoutException)
        {
            session.EndedBy = "the client does not read";
            session.Connection.Abort();
        }

        var isSent = await sending;
        await session.Connection.ReturnHomeAsync();
        return isSent;
    }
}
