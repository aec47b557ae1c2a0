namespace MailProxy.Store.Imap.Commands;

/// <summary>COPY (RFC 9051 6.4.7), MOVE (RFC 6851) and their UID forms, with COPYUID (RFC 4315).</summary>
internal static class CopyCommands
{
    public static async ValueTask<ImapReply> RunAsync(ImapSession session, ImapCommand command)
    {
        if (!TryRead(session.Names, command, out var set, out var target))
        {
            return ImapReply.Bad($"{command.Verb} takes a set of messages and a mailbox name.");
        }

        var selected = session.Selected!;
        var isMove = command.Verb is "MOVE" or "UID MOVE";
        if (isMove && selected.IsReadOnly)
        {
            return ImapReply.ReadOnly;
        }

        var uids = selected.Resolve(set, MessageSet.IsByUid(command)).ConvertAll(index => selected[index].Uid);
        if (uids.Count == 0)
        {
            return ImapReply.Ok($"{command.Verb}: there are no such messages.");
        }

        var result = isMove
            ? await selected.Mailbox.MoveAsync(uids, target, session.Client.Disconnected)
            : await selected.Mailbox.CopyAsync(uids, target, session.Client.Disconnected);
        if (result is null)
        {
            return ImapReply.TryCreate;
        }

        if (!isMove)
        {
            return ImapReply.Ok($"{CopyUid(result)}COPY completed.");
        }

        // COPYUID must come before the EXPUNGE responses (RFC 6851 4.3), which are sent later with the mailbox's other changes.
        session.Client.Write($"* OK {CopyUid(result)}Moved.\r\n");
        return ImapReply.Ok("MOVE completed.");
    }

    private static string CopyUid(CopyResult result) => result.Uids.Count == 0
        ? ""
        : string.Create(
            CultureInfo.InvariantCulture,
            $"[COPYUID {result.UidValidity} {ImapSequenceSet.Format(result.Uids.Select(pair => pair.Source))} {ImapSequenceSet.Format(result.Uids.Select(pair => pair.Target))}] ");

    private static bool TryRead(MailboxArgument names, ImapCommand command, out ImapSequenceSet set, out string target)
    {
        target = "";
        var arguments = new ImapArgumentReader(command.Arguments.Span);
        return MessageSet.TryReadFirst(ref arguments, out set) && names.TryRead(ref arguments, out target) && arguments.AtEnd;
    }
}
