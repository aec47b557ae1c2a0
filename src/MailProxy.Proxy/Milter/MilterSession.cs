namespace MailProxy.Proxy.Milter;

/// <summary>
/// The dialogue with one milter about one SMTP transaction. The milter must reply to every step, except those that it opted out of when the connection opened.
/// Every error is thrown as a <see cref="MilterException"/>.
/// </summary>
internal sealed class MilterSession : IAsyncDisposable
{
    private const MilterActions OfferedActions = MilterActions.AddHeaders | MilterActions.ChangeBody | MilterActions.AddRecipients
        | MilterActions.DeleteRecipients
        | MilterActions.ChangeHeaders | MilterActions.Quarantine | MilterActions.ChangeFrom | MilterActions.AddRecipientsWithParameters;

    // The protocol options that the proxy offers to milters. The option to see refused recipients is offered only because some milters fail without it. In
    // fact, the proxy sends milters only the accepted recipients.
    private const MilterSteps OfferedSteps = (MilterSteps)0x1F_FFFF;

    // A milter may make at most this many changes to one message. The limit stops a milter that sends changes without end.
    private const int MostChanges = 10_000;
    private const int MostChangedCharacters = 1024 * 1024;

    private static readonly MilterOffer Offer = new(MilterOffer.CurrentVersion, OfferedActions, OfferedSteps);

    private readonly MilterServerOptions _options;
    private readonly MilterConnection _connection;
    private readonly MilterFacts _facts;
    private MilterSteps _steps;

    private MilterSession(MilterServerOptions options, MilterConnection connection, MilterFacts facts) =>
        (_options, _connection, _facts) = (options, connection, facts);

    public string Name => _options.Name;

    public MilterServerOptions Options => _options;

    /// <summary>True if the milter is not asked again in this transaction, because it has accepted everything or has failed.</summary>
    public bool IsDone { get; set; }

    /// <summary>True when the milter wants header values with the space after the colon.</summary>
    public bool HasLeadingSpace => _steps.HasFlag(MilterSteps.LeadingSpace);

    /// <summary>Connects to a milter, and negotiates which steps and changes it wants.</summary>
    public static async ValueTask<MilterSession> OpenAsync(
        MilterServerOptions options, MilterFacts facts, TimeProvider time, MilterBudget? budget = null)
    {
        using var deadline = new CancellationTokenSource(options.ConnectTimeout, time);
        Stream stream;
        try
        {
            options.TryParse(out var endPoint);
            stream = await MilterDialer.ConnectAsync(endPoint, deadline.Token);
        }
        catch (Exception exception) when (MilterConnection.IsNetworkError(exception))
        {
            throw MilterConnection.Failed(exception, options.ConnectTimeout);
        }

        var session = new MilterSession(options, new MilterConnection(stream, time) { Budget = budget }, facts);
        try
        {
            await session.NegotiateAsync();
            return session;
        }
        catch
        {
            await session.DisposeAsync();
            throw;
        }
    }

    public ValueTask<MilterVerdict> ConnectAsync() => StepAsync(
        MilterCommand.Connect, MilterSteps.NoConnect, MilterSteps.SilentConnect, "",
        () => MilterWriter.WriteConnect(_connection.Output, _facts.ClientName, _facts.Client));

    public ValueTask<MilterVerdict> HeloAsync() => StepAsync(
        MilterCommand.Helo, MilterSteps.NoHelo, MilterSteps.SilentHelo, "", () => MilterWriter.Write(_connection.Output, MilterCommand.Helo, _facts.Helo));

    public ValueTask<MilterVerdict> MailAsync(string sender, IEnumerable<string> parameters) => StepAsync(
        MilterCommand.Mail, MilterSteps.NoMail, MilterSteps.SilentMail, sender,
        () => MilterWriter.Write(_connection.Output, MilterCommand.Mail, [$"<{sender}>", .. parameters]));

    public ValueTask<MilterVerdict> RecipientAsync(string address) => StepAsync(
        MilterCommand.Recipient, MilterSteps.NoRecipient, MilterSteps.SilentRecipient, address,
        () => MilterWriter.Write(_connection.Output, MilterCommand.Recipient, $"<{address}>"));

    /// <param name="mostBody">A milter can replace the message's body. This is the maximum length of the new body in bytes.</param>
    public async ValueTask<MilterEdit> JudgeAsync(JudgedMessage message, Func<MessageSpool> newBody, long mostBody, MilterBudget budget)
    {
        _connection.Budget = budget;
        var verdict =
            await StepAsync(
                MilterCommand.Data, MilterSteps.NoData, MilterSteps.SilentData, "", () => MilterWriter.Write(_connection.Output, MilterCommand.Data));
        foreach (var field in message.Header.Fields)
        {
            if (verdict != MilterVerdict.GoOn || IsDone)
            {
                break;
            }

            verdict = await StepAsync(MilterCommand.Header, MilterSteps.NoHeaders, MilterSteps.SilentHeaders, null, () => WriteHeader(field));
        }

        if (verdict == MilterVerdict.GoOn && !IsDone)
        {
            verdict = await StepAsync(
                MilterCommand.EndOfHeaders, MilterSteps.NoEndOfHeaders, MilterSteps.SilentEndOfHeaders, null,
                () => MilterWriter.Write(_connection.Output, MilterCommand.EndOfHeaders));
        }

        if (verdict == MilterVerdict.GoOn && !IsDone && !_steps.HasFlag(MilterSteps.NoBody))
        {
            verdict = await SendBodyAsync(message);
        }

        return verdict == MilterVerdict.GoOn && !IsDone ? await EndAsync(newBody, mostBody) : new(verdict, [], null, null);
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            // QUIT is sent even when the milters' time for the message has run out.
            _connection.Budget = null;
            MilterWriter.Write(_connection.Output, MilterCommand.Quit);
            await _connection.FlushAsync(TimeSpan.FromSeconds(1));
        }
        catch (MilterException)
        {
            // The connection is already closed.
            IsDone = true;
        }

        await _connection.DisposeAsync();
    }

    private async ValueTask NegotiateAsync()
    {
        Offer.Write(_connection.Output);
        var packet = await _connection.AskAsync(_options.ConnectTimeout);
        if (!MilterOffer.TryRead(packet, Offer, out var wanted))
        {
            throw new MilterException("it wants a protocol version or actions that we do not offer");
        }

        _steps = wanted.Steps;
    }

    // "address" is the sender or recipient for the step's macros. If it is null, no macros are sent.
    private async ValueTask<MilterVerdict> StepAsync(MilterCommand command, MilterSteps unwanted, MilterSteps silent, string? address, Action write)
    {
        if (IsDone || _steps.HasFlag(unwanted))
        {
            return MilterVerdict.GoOn;
        }

        if (address is not null)
        {
            MilterWriter.WriteMacros(_connection.Output, command, _facts.Macros(command, address));
        }

        write();
        if (_steps.HasFlag(silent))
        {
            return MilterVerdict.GoOn;
        }

        var isContent = command is MilterCommand.Header or MilterCommand.EndOfHeaders;
        return Take(await ReplyAsync(isContent ? _options.ContentTimeout : _options.CommandTimeout));
    }

    private MilterVerdict Take(MilterReply reply)
    {
        IsDone |= reply.Verb == MilterVerb.Accept;
        return MilterVerdict.Of(reply);
    }

    private void WriteHeader(HeaderField field)
    {
        // Milters expect folded lines with LF alone (libmilter's xxfi_header).
        var value = field.Value;
        value = !HasLeadingSpace && value.Length > 0 && value[0] == ' ' ? value[1..] : value;
        var lines = value.Length <= 1024 ? stackalloc byte[value.Length] : new byte[value.Length];
        var length = 0;
        for (var i = 0; i < value.Length; i++)
        {
            if (value[i] != '\r' || i + 1 == value.Length || value[i + 1] != '\n')
            {
                lines[length++] = value[i];
            }
        }

        MilterWriter.WriteHeader(_connection.Output, field.Name, lines[..length]);
    }

    private async ValueTask<MilterVerdict> SendBodyAsync(JudgedMessage message)
    {
        var piece = new byte[MilterWriter.MostBodyOctets];
        for (var position = message.BodyStart; ;)
        {
            var length = await message.Body.ReadAsync(position, piece);
            if (length == 0)
            {
                return MilterVerdict.GoOn;
            }

            position += length;
            MilterWriter.WriteBody(_connection.Output, piece.AsSpan(0, length));
            if (_steps.HasFlag(MilterSteps.SilentBody))
            {
                await _connection.FlushAsync(_options.ContentTimeout);
                continue;
            }

            var reply = await ReplyAsync(_options.ContentTimeout);
            var verdict = Take(reply);
            if (reply.Verb == MilterVerb.Skip || verdict != MilterVerdict.GoOn || IsDone)
            {
                return verdict;
            }
        }
    }

    private async ValueTask<MilterEdit> EndAsync(Func<MessageSpool> newBody, long mostBody)
    {
        MilterWriter.WriteMacros(_connection.Output, MilterCommand.EndOfMessage, _facts.Macros(MilterCommand.EndOfMessage));
        MilterWriter.Write(_connection.Output, MilterCommand.EndOfMessage);
        var changes = new List<MilterReply>();
        NewBody? body = null;
        string? quarantine = null;
        var changed = 0L;
        while (true)
        {
            var reply = await ReplyAsync(_options.ContentTimeout);
            if (reply.IsVerdict)
            {
                return new(MilterVerdict.Of(reply), changes, body is null ? null : await body.EndAsync(), quarantine);
            }

            switch (reply.Verb)
            {
                case MilterVerb.ReplaceBody:
                    body ??= new NewBody(newBody());
                    await body.AppendAsync(
                        body.Length + reply.Octets.Length <= mostBody
                            ? reply.Octets : throw new MilterException($"its new body is larger than {mostBody} bytes"));
                    break;
                case MilterVerb.Quarantine:
                    quarantine = reply.Text;
                    break;
                default:
                    changed += reply.Text.Length + reply.More.Length;
                    changes.Add(changes.Count < MostChanges && changed <= MostChangedCharacters
                        ? reply
                        : throw new MilterException($"it made more than {MostChanges} changes, or changes of more than {MostChangedCharacters} characters"));
                    break;
            }
        }
    }

    // Each progress reply of the milter starts the time limit again.
    private async ValueTask<MilterReply> ReplyAsync(TimeSpan limit)
    {
        while (true)
        {
            var packet = await _connection.AskAsync(limit);
            if (!MilterReply.TryRead(packet, out var reply))
            {
                throw new MilterException(
                    $"its reply '{(packet.Code is > 32 and < 127 ? (char)packet.Code : '?')}' with {packet.Data.Length} bytes is unknown");
            }

            if (reply!.Verb != MilterVerb.Progress)
            {
                return reply;
            }
        }
    }
}

/// <summary>A milter could not be asked, or it broke the protocol. The exception's message becomes part of a log line.</summary>
internal sealed class MilterException(string message, Exception? inner = null) : Exception(message, inner);

/// <param name="Quarantine">The milter's reason for a quarantine, or null if the milter wants no quarantine.</param>
internal sealed record MilterEdit(MilterVerdict Verdict, IReadOnlyList<MilterReply> Changes, MessageSpool? Body, string? Quarantine);
