using MailProxy.Store.Imap.Commands;

namespace MailProxy.Store.Imap.Session;

/// <summary>Reads commands one by one, runs them from <see cref="ImapCommandTable"/> and sends the responses.</summary>
internal sealed class ImapSessionLoop(ImapSession session)
{
    private readonly long _begin = session.Time.GetTimestamp();
    private int _junk;

    /// <summary>Serves the session from the greeting to its end. Throws if the connection fails.</summary>
    public async Task RunAsync()
    {
        var client = session.Client;
        await client.WriteAndFlushAsync($"* OK [CAPABILITY {session.Capabilities}] {session.Options.HostName} ready.\r\n");
        while (!session.IsEnding)
        {
            if (session.Notifier is { } notifier)
            {
                await IdleCommand.WriteChangesUntilInputAsync(session, notifier.SendsExpunges, notifier.WatchesSelected);
            }

            var input = await client.ReadCommandAsync(ReadLimit());
            session.Tag = input.Tag;
            session.Literal = input.Literal;
            switch (input.Kind)
            {
                case ImapInputKind.Closed:
                    return;
                case ImapInputKind.TooLong:
                    await client.WriteAndFlushAsync("* BYE [TOOBIG] The command is too long.\r\n");
                    return;
                case ImapInputKind.Refused:
                    await AnswerAsync(ImapReply.Bad("[TOOBIG] The literal is too long."), mayExpunge: true);
                    break;
                case ImapInputKind.Malformed:
                    await AnswerAsync(ImapReply.Bad("Syntax error."), mayExpunge: true);
                    break;
                default:
                    await ServeAsync(input.Command!);
                    break;
            }
        }
    }

    // Returns the time to wait for a command. Before login, the limit counts from the greeting, so that a client cannot stay connected by sending NOOP.
    private TimeSpan ReadLimit()
    {
        if (session.Mail is not null)
        {
            return session.Options.IdleLimit;
        }

        var left = session.Options.BeforeLoginLimit - session.Time.GetElapsedTime(_begin);
        return left > TimeSpan.Zero ? left : TimeSpan.Zero;
    }

    private async ValueTask ServeAsync(ImapCommand command)
    {
        // Before login nothing is copied, because the arguments may hold a password.
        if (session.Mail is not null && ExtraBlanks.Remove(command.Arguments) is var tidy && tidy.Length < command.Arguments.Length)
        {
            command = command with { Arguments = tidy };
        }

        var entry = ImapCommandTable.Find(command.Verb);
        var reply = entry is null ? ImapReply.Bad("Unknown command.")
            : !entry.When.HasFlag(session.State) ? ImapReply.Bad($"Not allowed now: {StateText(entry)}.")
            : await RunAsync(entry, command);
        for (var skipped = 0; session.Literal is { } unread && !session.IsEnding; skipped++)
        {
            await SkipAsync(unread, skipped);
        }

        // The response to SELECT or EXAMINE must describe the mailbox at a single moment, so newer changes are not appended. Otherwise, a client with QRESYNC
        // could not tell these changes from those that it missed while offline.
        await AnswerAsync(reply, entry is not { DelaysExpunge: true }, withChanges: command.Verb is not ("SELECT" or "EXAMINE"));
    }

    private string StateText(ImapCommandEntry entry) =>
        session.State == ImapStates.NotAuthenticated ? "log in first"
        : entry.When == ImapStates.NotAuthenticated ? "logged in already"
        : "no mailbox is selected";

    private async ValueTask<ImapReply> RunAsync(ImapCommandEntry entry, ImapCommand command)
    {
        try
        {
            return await entry.Run(session, command);
        }
        catch (DamagedContentException damage) when (!session.Client.IsMidResponse)
        {
            session.Logger.LogError(
                "IMAP {Verb} of {User} met a damaged message: {Problem} mailproxy store verify names it", entry.Name, session.Mail?.User ?? "", damage.Message);
            return ImapReply.No("[CORRUPTION] A message is damaged on the server.");
        }
        catch (StoreFaultException fault) when (!session.Client.IsMidResponse)
        {
            return Explain(entry, fault);
        }
        catch (Exception exception) when (!session.Client.IsMidResponse && exception is not OperationCanceledException)
        {
            session.Logger.LogError(exception, "IMAP {Verb} of {User} failed", entry.Name, session.Mail?.User ?? "");
            return ImapReply.No("[SERVERBUG] Internal error.");
        }
    }

    private ImapReply Explain(ImapCommandEntry entry, StoreFaultException fault)
    {
        switch (fault.Kind)
        {
            case StoreFaultKind.Limit:
                return ImapReply.No($"[LIMIT] {fault.Message}");
            case StoreFaultKind.OverQuota:
                return ImapReply.No($"[OVERQUOTA] {fault.Message}");
            case StoreFaultKind.UserHeld:
                return ImapReply.No("[UNAVAILABLE] Your mail is being moved; try again in a moment.");
            case StoreFaultKind.UserMoved:
                return ImapReply.No(fault.Referral is { ImapPort: { } port } to
                    ? $"{Referrals.Imap(fault.User, to.Host, port)} Your mail is on another server."
                    : "[UNAVAILABLE] Your mail is on another server; try again later.");
            case StoreFaultKind.MailboxGone:
                return ImapReply.No("[NONEXISTENT] The mailbox was deleted.");
            case StoreFaultKind.DiskFull:
                session.Logger.LogInformation("IMAP {Verb} of {User} was refused for now: {Reason}", entry.Name, session.Mail?.User ?? "", fault.Message);
                return ImapReply.No($"[UNAVAILABLE] {entry.Name}: the server's disk is full; try again later.");
            default:
                session.Logger.LogWarning(fault, "IMAP {Verb} of {User}: the store failed", entry.Name, session.Mail?.User ?? "");
                return ImapReply.No("[UNAVAILABLE] The store failed; try again later.");
        }
    }

    // Skips the message of an APPEND that failed before the message was read. There is nothing to skip if the client still waits for "+".
    private async ValueTask SkipAsync(PendingLiteral literal, int skipped)
    {
        session.Literal = null;
        if (literal.IsSynchronizing)
        {
            return;
        }

        if (literal.Size > session.Options.MessageLimit || session.Mail is null || skipped > Append.AppendCommand.MessageLimit)
        {
            await session.Client.WriteAndFlushAsync("* BYE [TOOBIG] The message is too long.\r\n");
            session.IsEnding = true;
            return;
        }

        await session.Client.ReadLiteralAsync(literal, static (_, _) => ValueTask.CompletedTask);
        await Append.AppendInput.ReadRestAsync(session);
    }

    private async ValueTask AnswerAsync(ImapReply reply, bool mayExpunge, bool withChanges = true)
    {
        _junk = session.Mail is null || reply.Status == "BAD" ? _junk + 1 : 0;
        if (reply.Status.Length > 0)
        {
            // After BYE only the tagged response may follow (RFC 3501 3.4).
            if (withChanges && !session.IsEnding && await session.WriteChangesAsync(mayExpunge) is { } modSeq)
            {
                var code = string.Create(CultureInfo.InvariantCulture, $"[HIGHESTMODSEQ {modSeq}]");
                var hasRoom = reply is { Status: "OK", Text: not ['[', ..] };
                session.Client.Write(hasRoom ? "" : $"* OK {code} Highest mod-sequence.\r\n");
                reply = hasRoom ? ImapReply.Ok($"{code} {reply.Text}") : reply;
            }

            session.Client.Write($"{session.Tag} {reply.Status} {reply.Text}\r\n");
        }

        if (_junk > session.Options.JunkCommands)
        {
            session.Client.Write("* BYE Too many errors.\r\n");
            session.IsEnding = true;
        }

        await session.Client.FlushAsync();
    }
}
