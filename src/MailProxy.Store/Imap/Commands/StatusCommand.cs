namespace MailProxy.Store.Imap.Commands;

/// <summary>STATUS (RFC 9051 6.3.11), with SIZE (RFC 8438) and HIGHESTMODSEQ (RFC 7162).</summary>
internal static class StatusCommand
{
    private static readonly string[] Known =
        ["MESSAGES", "RECENT", "UIDNEXT", "UIDVALIDITY", "UNSEEN", "DELETED", "DELETED-STORAGE", "SIZE", "HIGHESTMODSEQ", "MAILBOXID"];

    public static async ValueTask<ImapReply> RunAsync(ImapSession session, ImapCommand command)
    {
        if (!TryRead(session.Names, command, out var name, out var items))
        {
            return ImapReply.Bad("STATUS takes a mailbox name and a list of items.");
        }

        return await WriteAsync(session, name, items) ? ImapReply.Ok("STATUS completed.") : ImapReply.NoMailbox;
    }

    /// <summary>Writes the untagged STATUS response. Returns false if there is no such mailbox.</summary>
    /// <param name="isAsked">
    /// True if the client asked for the items, false if the server chose them. HIGHESTMODSEQ enables CONDSTORE only if the client asked for it.
    /// </param>
    public static async ValueTask<bool> WriteAsync(ImapSession session, string name, IReadOnlyList<string> items, bool isAsked = true)
    {
        await using var mailbox = await session.Mail!.OpenAsync(name, session.Client.Disconnected);
        if (mailbox is null)
        {
            return false;
        }

        if (isAsked && items.Contains("HIGHESTMODSEQ"))
        {
            session.UseCondstore();
        }

        var snapshot = mailbox.Snapshot;
        var firstRecent = mailbox.FirstRecent;
        session.Client.Write("* STATUS ");
        session.Names.Write(session.Client.Output, name);
        var values = items.Select(item => item == "MAILBOXID"
            ? $"{item} {ObjectIds.Of(snapshot)}" : string.Create(CultureInfo.InvariantCulture, $"{item} {Value(snapshot, firstRecent, item)}"));
        session.Client.Write($" ({string.Join(' ', values)})\r\n");
        return true;
    }

    /// <summary>Reads <c>"(" status-att *(SP status-att) ")"</c>.</summary>
    public static bool TryReadItems(ref ImapArgumentReader arguments, out List<string> items)
    {
        items = [];
        if (!arguments.TryRead((byte)'('))
        {
            return false;
        }

        do
        {
            CommandLimit.Options.Check(items.Count + 1);
            if (!arguments.TryReadAtom(out var atom))
            {
                return false;
            }

            items.Add(Encoding.ASCII.GetString(atom).ToUpperInvariant());
        }
        while (arguments.TryReadSpace());
        return items.TrueForAll(Known.Contains) && arguments.TryRead((byte)')');
    }

    private static ulong Value(MailboxSnapshot mailbox, uint firstRecent, string item) => item switch
    {
        "MESSAGES" => (ulong)mailbox.Messages.Length,
        "RECENT" => (ulong)(mailbox.Messages.Length - mailbox.Messages.FirstAtLeast(firstRecent)),
        "UIDNEXT" => mailbox.UidNext,
        "UIDVALIDITY" => mailbox.UidValidity,
        "UNSEEN" => (ulong)mailbox.Messages.Count(message => !message.Flags.HasFlag(MessageFlags.Seen)),
        "DELETED" => (ulong)mailbox.Messages.Count(message => message.Flags.HasFlag(MessageFlags.Deleted)),
        "DELETED-STORAGE" =>
            (ulong)QuotaCommands.Units(mailbox.Messages.Where(message => message.Flags.HasFlag(MessageFlags.Deleted)).Sum(message => message.Size)),
        "SIZE" => (ulong)mailbox.Messages.Sum(message => message.Size),
        "HIGHESTMODSEQ" => mailbox.HighestModSeq,
        _ => 0,
    };

    private static bool TryRead(MailboxArgument names, ImapCommand command, out string name, out List<string> items)
    {
        items = [];
        var arguments = new ImapArgumentReader(command.Arguments.Span);
        return names.TryRead(ref arguments, out name) && arguments.TryReadSpace() && TryReadItems(ref arguments, out items) && arguments.AtEnd;
    }
}
