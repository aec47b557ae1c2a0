namespace MailProxy.Store.Imap.Commands;

/// <summary>SELECT and EXAMINE (with CONDSTORE and QRESYNC, RFC 7162), CLOSE and UNSELECT (RFC 9051 6.3.2, 6.4).</summary>
internal static class SelectCommands
{
    public static async ValueTask<ImapReply> SelectAsync(ImapSession session, ImapCommand command)
    {
        if (!TryRead(session.Names, command, out var name, out var isCondstore, out var resync))
        {
            return ImapReply.Bad($"{command.Verb} takes a mailbox name and optionally (CONDSTORE) or (QRESYNC (...)).");
        }

        if (resync is not null && !session.IsQresync)
        {
            return ImapReply.Bad("Send ENABLE QRESYNC first.");
        }

        // The selected mailbox is closed even if the new one cannot be opened (RFC 9051 6.3.2).
        if (session.Selected is not null)
        {
            await session.UnselectAsync();
            session.Client.Write("* OK [CLOSED] The previous mailbox is closed.\r\n");
        }

        if (await session.Mail!.OpenAsync(name, session.Client.Disconnected) is not { } mailbox)
        {
            return ImapReply.NoMailbox;
        }

        if (isCondstore)
        {
            session.UseCondstore();
        }

        var isReadOnly = command.Verb == "EXAMINE";
        session.Selected = new(mailbox, isReadOnly);
        session.Selected.WriteKeywords(session.Client, always: true);
        session.Client.Write(Describe(session.Selected));
        await (resync?.WriteAsync(session) ?? ValueTask.CompletedTask);
        return ImapReply.Ok(isReadOnly ? $"[READ-ONLY] {command.Verb} completed." : $"[READ-WRITE] {command.Verb} completed.");
    }

    public static async ValueTask<ImapReply> CloseAsync(ImapSession session, ImapCommand command)
    {
        var selected = session.Selected!;
        if (!selected.IsReadOnly && ExpungeCommands.Deleted(selected.Mailbox.Snapshot) is { Count: > 0 } uids)
        {
            await selected.Mailbox.ExpungeAsync(uids, session.Client.Disconnected);
        }

        await session.UnselectAsync();
        return ImapReply.Ok("CLOSE completed.");
    }

    public static async ValueTask<ImapReply> UnselectAsync(ImapSession session, ImapCommand command)
    {
        await session.UnselectAsync();
        return ImapReply.Ok("UNSELECT completed.");
    }

    private static string Describe(SelectedMailbox selected)
    {
        var mailbox = selected.Seen;
        var text = new StringBuilder();
        text.Append(CultureInfo.InvariantCulture, $"* {selected.Count} EXISTS\r\n* {selected.RecentCount} RECENT\r\n");
        if (FirstUnseen(mailbox.Messages) is { } number)
        {
            text.Append(CultureInfo.InvariantCulture, $"* OK [UNSEEN {number}] First unseen message.\r\n");
        }

        text.Append("* OK [MAILBOXID ").Append(ObjectIds.Of(mailbox)).Append("] Id of the mailbox.\r\n");
        text.Append(
            CultureInfo.InvariantCulture, $"* OK [UIDVALIDITY {mailbox.UidValidity}] UIDs are valid.\r\n* OK [UIDNEXT {mailbox.UidNext}] Next UID.\r\n");
        return text.Append(CultureInfo.InvariantCulture, $"* OK [HIGHESTMODSEQ {mailbox.HighestModSeq}] Highest mod-sequence.\r\n").ToString();
    }

    private static int? FirstUnseen(MessageList messages)
    {
        var number = 0;
        foreach (var chunk in messages.Chunks)
        {
            foreach (ref readonly var message in chunk.AsSpan())
            {
                number++;
                if ((message.Entry.Flags & MessageFlags.Seen) == 0)
                {
                    return number;
                }
            }
        }

        return null;
    }

    private static bool TryRead(MailboxArgument names, ImapCommand command, out string name, out bool isCondstore, out Resync? resync)
    {
        (isCondstore, resync) = (false, null);
        var arguments = new ImapArgumentReader(command.Arguments.Span);
        if (!names.TryRead(ref arguments, out name))
        {
            return false;
        }

        if (!arguments.TryReadSpace() || !arguments.TryRead((byte)'('))
        {
            return arguments.AtEnd;
        }

        do
        {
            if (arguments.TryReadWord("CONDSTORE"))
            {
                isCondstore = true;
            }
            else if (!arguments.TryReadWord("QRESYNC") || !arguments.TryReadSpace() || (resync = Resync.TryRead(ref arguments)) is null)
            {
                return false;
            }
        }
        while (arguments.TryReadSpace());
        return arguments.TryRead((byte)')') && arguments.AtEnd;
    }
}
