namespace MailProxy.Proxy.Milter;

/// <summary>
/// The milters of one SMTP transaction, in the order of the configuration. Milters see MAIL and RCPT as soon as the client sends them. The message itself is
/// first received completely, and then shown to one milter after the other. Each milter sees the changes of the earlier milters, and the stores get the final
/// message.
/// </summary>
internal sealed class MilterChain : IAsyncDisposable
{
    // Bounds the milters' work for a sender that pauses after each recipient. RFC 5321 4.5.3.1.8 asks for 100 recipients.
    private const int MostRepeated = 100;

    // An entry of a list with its object, but without its texts.
    private const int EntryBytes = 48;

    private static readonly RelayReply NoAnswer = new(451, "4.7.1 A filter of this server does not answer, please try again later.") { IsOfMilter = true };
    private static readonly RelayReply ChangedItsMind = new(451, "4.7.1 A filter of this server asks to try again later.") { IsOfMilter = true };

    private readonly SessionContext _session;
    private readonly RelayServices _services;
    private readonly List<MilterServerOptions> _servers;
    private readonly List<MilterSession> _milters = [];
    private readonly List<MessageSpool> _spools = [];
    private readonly MessageSpool _message;

    private readonly List<JudgedRecipient> _recipients = [];
    private MilterFacts _facts;
    private RelayEnvelope? _envelope;
    private bool _hasPaused;
    private long _messageBytes;

    // True when a milter wants to discard the message. The client then gets the reply 250, and no store gets the message.
    private bool _isDiscarded;

    // If a required milter has failed, all further commands of this transaction get this reply. Otherwise null.
    private RelayReply? _failureReply;

    private MilterChain(SessionContext session, RelayServices services, MilterFacts facts, List<MilterServerOptions> servers)
    {
        (_session, _services, _facts, _servers) = (session, services, facts, servers);
        _message = services.SpoolRoom.NewSpool(session.Client, services.Settings);
        _spools.Add(_message);
    }

    /// <summary>
    /// True when a milter has refused a recipient that a store had accepted. The transactions with the stores must then start again without this recipient.
    /// </summary>
    public bool HasRefusedRecipients { get; private set; }

    public bool IsConnected => _milters.Count > 0;

    /// <summary>An estimate of the heap that the judged recipients, the message's header and the changes take, without the spools.</summary>
    public long HeldBytes => ((long)EntryBytes * _recipients.Count) + _messageBytes;

    public static MilterChain? For(SessionContext session, RelayServices services, RelayPolicy policy, string helo)
    {
        var all = services.Settings.Milter.Servers;
        if (all.Count == 0 || policy.IsLmtp)
        {
            return null;
        }

        var servers = all.FindAll(server => policy.IsAuthenticated ? server.Submission : server.Mx);
        return servers.Count == 0 ? null : new MilterChain(
            session,
            services,
            new MilterFacts(
                services.Settings.HostName, session.Listener.Name, session.Local, session.Client, helo, session.Encrypted?.Protocol,
                session.Encrypted?.CipherSuite ?? "",
                policy.IsAuthenticated ? session.User : null, session.Id),
            servers);
    }

    /// <summary>
    /// Connects to the milters, and tells each one about the client's connection and its MAIL command. Returns the reply to the client if a milter refuses,
    /// otherwise null.
    /// </summary>
    public async ValueTask<RelayReply?> OpenAsync(RelayEnvelope envelope)
    {
        _envelope = envelope;
        var refusal = default(RelayReply);
        if (_services.Settings.Milter.ClientNames && _session.Client is not null)
        {
            var name = await new SmtpClientFacts(_session, _services.ClientNames).FindNameAsync();
            _facts = _facts with { ClientHost = name.Verified };
        }

        foreach (var server in _servers)
        {
            try
            {
                using var wait = BeginWait(server);
                var milter = await MilterSession.OpenAsync(server, _facts, _services.Time);
                _milters.Add(milter);
                refusal = Note(milter, "MAIL", await MilterEnvelope.TellAsync(milter, envelope, []));
            }
            catch (MilterException exception)
            {
                refusal = Fail(server, _milters.Find(milter => milter.Options == server), "MAIL", exception);
            }

            if (refusal is not null || _isDiscarded)
            {
                break;
            }
        }

        await _session.Connection.ReturnHomeAsync();
        return refusal;
    }

    /// <summary>Shows the milters a recipient that a store has accepted. Returns the reply to the client if a milter refuses, otherwise null.</summary>
    public async ValueTask<RelayReply?> RecipientAsync(string address)
    {
        if (_hasPaused && !IsConnected)
        {
            await ResumeAsync(_recipients.Count <= MostRepeated ? _recipients : [], budget: null);
        }

        var refusal = _failureReply;
        foreach (var milter in _isDiscarded || refusal is not null ? [] : _milters)
        {
            try
            {
                using var wait = BeginWait(milter.Options);
                refusal = Note(milter, "RCPT", await milter.RecipientAsync(address));
                if (refusal is not null && _recipients.Count < MostRepeated)
                {
                    _recipients.Add(new(address, RefusedBy: milter.Options));
                }
            }
            catch (MilterException exception)
            {
                refusal = Fail(milter.Options, milter, "RCPT", exception);
            }

            if (refusal is not null || _isDiscarded)
            {
                break;
            }
        }

        if (refusal is null)
        {
            _recipients.Add(new(address, RefusedBy: null));
        }

        HasRefusedRecipients |= refusal is not null;
        await _session.Connection.ReturnHomeAsync();
        return refusal;
    }

    /// <summary>Keeps the next part of the message for the milters. Returns the reply to the client if the disk is full or fails, otherwise null.</summary>
    public async ValueTask<RelayReply?> AppendAsync(ReadOnlyMemory<byte> piece)
    {
        if (_isDiscarded)
        {
            return null;
        }

        try
        {
            await _message.AppendAsync(piece);
            if (_message.HasFile)
            {
                await _session.Connection.ReturnHomeAsync();
            }

            return null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            await _message.DisposeAsync();
            await _session.Connection.ReturnHomeAsync();
            return SpoolRoom.Refuse(exception, _session, _services);
        }
    }

    /// <summary>Reads from a spool. Returns the number of bytes, 0 at the end, or -1 if the disk failed.</summary>
    public async ValueTask<int> ReadAsync(MessageSpool spool, long position, Memory<byte> piece)
    {
        try
        {
            return await spool.ReadAsync(position, piece);
        }
        catch (IOException exception)
        {
            MilterLog.NotSpooled(_services.Logger, _session.Listener.Name, _session.Id, exception.Message);
            return -1;
        }
        finally
        {
            await _session.Connection.ReturnHomeAsync();
        }
    }

    /// <summary>Shows the complete message to one milter after the other.</summary>
    /// <param name="envelope">The sender and recipients, which the milters may change.</param>
    public async ValueTask<MilterJudgement> JudgeAsync(EditedEnvelope envelope)
    {
        try
        {
            var judgement = _failureReply is not null || _isDiscarded ? new(_failureReply, null) : await JudgeAllAsync(envelope);
            if (_message.HasFile)
            {
                // A whole message has fitted, so the disk's fault is over.
                _services.Traffic?.Spool.End();
            }

            return judgement;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return new(SpoolRoom.Refuse(exception, _session, _services), null);
        }
        finally
        {
            await _session.Connection.ReturnHomeAsync();
        }
    }

    /// <summary>Closes the connections while the sender is slow. Milters that are not done are asked again when needed.</summary>
    public async ValueTask PauseAsync()
    {
        _hasPaused = true;
        foreach (var milter in _milters)
        {
            if (milter.IsDone)
            {
                _servers.Remove(milter.Options);
            }

            await milter.DisposeAsync();
        }

        _milters.Clear();
    }

    public async ValueTask DisposeAsync()
    {
        await PauseAsync();
        foreach (var spool in _spools)
        {
            await spool.DisposeAsync();
        }

        await _session.Connection.ReturnHomeAsync();
    }

    // The client was told that all this is accepted. So a milter that now refuses or discards only puts the message off.
    private async ValueTask ResumeAsync(List<JudgedRecipient> recipients, MilterBudget? budget)
    {
        await PauseAsync();
        foreach (var server in _servers.ToList().TakeWhile(_ => _failureReply is null && !_isDiscarded))
        {
            MilterSession? milter = null;
            try
            {
                milter = await MilterSession.OpenAsync(server, _facts, _services.Time, budget);
                _milters.Add(milter);
                if (await MilterEnvelope.TellAsync(milter, _envelope!, recipients) != MilterVerdict.GoOn)
                {
                    _failureReply = Note(milter, "the repeated envelope", MilterVerdict.Refuse(ChangedItsMind));
                }
            }
            catch (MilterException exception)
            {
                _servers.Remove(server);
                Fail(server, milter, "the repeated envelope", exception);
            }
        }
    }

    private MessageSpool NewSpool()
    {
        var spool = new MessageSpool(_services.Settings.Milter.SpoolMemory, _services.Settings.Milter.SpoolPath);
        _spools.Add(spool);
        return spool;
    }

    private async ValueTask<MilterJudgement> JudgeAllAsync(EditedEnvelope envelope)
    {
        if (await JudgedMessage.ReadAsync(_message) is not { } message)
        {
            return new(new(552, "5.3.4 The header of this message is too long."), null);
        }

        _messageBytes = message.HeaderBytes;
        using var budget = new MilterBudget(_services.Settings.Milter.MessageTimeout, _services.Time);
        if (_hasPaused)
        {
            await ResumeAsync(_recipients, budget);
            if (_failureReply is not null)
            {
                return new(_failureReply, null);
            }
        }

        foreach (var milter in _milters.Where(milter => !milter.IsDone))
        {
            var began = _services.Time.GetTimestamp();
            RelayReply? refusal;
            try
            {
                using var wait = BeginWait(milter.Options);
                var edit = await milter.JudgeAsync(message, NewSpool, _services.Settings.Limits.MessageSize, budget);
                _services.Traffic?.Of(milter.Options).Slow.Took(
                    _services.Time.GetElapsedTime(began), _services.Settings.Watch.SlowMail, _services.Time, user: null);
                refusal = Note(milter, "message", edit.Verdict) ?? Quarantined(milter, edit.Quarantine, message);
                if (refusal is null && !_isDiscarded)
                {
                    Apply(milter, edit, message, envelope);
                }
            }
            catch (MilterException exception)
            {
                // The changes that the failed milter made to this message are dropped.
                refusal = Fail(milter.Options, milter, "message", exception);
            }

            MilterMetrics.Took(milter.Name, _services.Time.GetElapsedTime(began));
            if (refusal is not null || _isDiscarded)
            {
                return new(refusal, null);
            }
        }

        return new(null, message);
    }

    private void Apply(MilterSession milter, MilterEdit edit, JudgedMessage message, EditedEnvelope envelope)
    {
        if (envelope.RedirectsNowhere(edit.Changes))
        {
            throw new MilterException("it replaces recipients by something that is not of the form user@domain");
        }

        foreach (var change in edit.Changes)
        {
            message.Header.Apply(change, milter.HasLeadingSpace);
            envelope.Apply(change);
            _messageBytes += EntryBytes + change.Text.Length + change.More.Length;
        }

        if (edit.Body is not null)
        {
            message.Replace(edit.Body);
        }

        if (edit.Changes.Count > 0 || edit.Body is not null)
        {
            MilterLog.Changed(_services.Logger, _session.Listener.Name, _session.Id, milter.Name, edit.Changes.Count, edit.Body is not null);
        }
    }

    private RelayReply? Quarantined(MilterSession milter, string? reason, JudgedMessage message)
    {
        if (reason is null || _isDiscarded)
        {
            return null;
        }

        var text = string.Concat(reason.Select(character => character is >= ' ' and <= '~' ? character : '?'));
        MilterMetrics.Said(milter.Name, "quarantined");
        MilterLog.Judged(
            _services.Logger, _session.Listener.Name, _session.Id, milter.Name, "message", $"quarantine ({_services.Settings.Milter.Quarantine}): {text}");
        if (_services.Settings.Milter.Quarantine == MilterQuarantine.Reject)
        {
            return new(550, "5.7.1 Rejected by a filter of this server.") { IsOfMilter = true };
        }

        message.Header.Mark("X-MailProxy-Quarantine", $"{milter.Name}: {text}");
        return null;
    }

    // Counts and logs a milter's verdict. Returns the reply to the client if the milter refuses, otherwise null.
    private RelayReply? Note(MilterSession milter, string step, MilterVerdict verdict)
    {
        _isDiscarded |= verdict.IsDiscard;
        if (step == "message" || milter.IsDone)
        {
            _services.Traffic?.Of(milter.Options).Failures.Good();
        }

        if (verdict == MilterVerdict.GoOn)
        {
            if (step == "message")
            {
                MilterMetrics.Said(milter.Name, "accepted");
            }

            return null;
        }

        MilterMetrics.Said(milter.Name, verdict.IsDiscard ? "discarded" : verdict.Refusal!.IsTemporary ? "put_off" : "refused");
        MilterLog.Judged(
            _services.Logger, _session.Listener.Name, _session.Id, milter.Name, step,
            verdict.IsDiscard ? "discard" : $"{verdict.Refusal!.Code} {verdict.Refusal.Text}");
        return verdict.Refusal;
    }

    private RelayReply? Fail(MilterServerOptions server, MilterSession? milter, string step, MilterException exception)
    {
        var isSkipped = server.OnFailure == MilterFailure.Accept;
        MilterMetrics.Said(server.Name, "failed");
        MilterLog.Failed(
            _services.Logger, _session.Listener.Name, _session.Id, server.Name, server.Address, step, exception.Message,
            isSkipped ? "goes on without it" : "is refused temporarily");
        if (milter is not null)
        {
            milter.IsDone = true;
        }

        _services.Traffic?.Of(server).Failures.Add(_services.Time.GetUtcNow(), $"{server.Name} at {server.Address}: {exception.Message}");
        _failureReply = isSkipped ? _failureReply : NoAnswer;
        return isSkipped ? null : NoAnswer;
    }

    private OpenWait? BeginWait(MilterServerOptions server)
    {
        var began = _services.Time.GetTimestamp();
        return _services.Traffic?.Waits.Begin(new("") { Milter = server }, () => began).Suspecting(OpenWait.SourceOf(_session, _envelope?.Sender));
    }
}

/// <param name="Message">The message with all changes, or null if it was refused or discarded.</param>
internal sealed record MilterJudgement(RelayReply? Refusal, JudgedMessage? Message);
