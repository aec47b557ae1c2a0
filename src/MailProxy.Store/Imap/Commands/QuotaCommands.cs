namespace MailProxy.Store.Imap.Commands;

/// <summary>GETQUOTA and GETQUOTAROOT (RFC 9208). A user with a limit has one quota root for all mailboxes. The root's name is the empty string.</summary>
internal static class QuotaCommands
{
    public static async ValueTask<ImapReply> GetAsync(ImapSession session, ImapCommand command)
    {
        if (ReadName(session.Names, command) is not { } root)
        {
            return ImapReply.Bad("GETQUOTA takes the name of a quota root.");
        }

        return root.Length == 0 && await WriteQuotaAsync(session) ? ImapReply.Ok("GETQUOTA completed.") : ImapReply.No("[NONEXISTENT] No such quota root.");
    }

    // The mailbox need not exist (RFC 9208 4.1.2).
    public static async ValueTask<ImapReply> GetRootAsync(ImapSession session, ImapCommand command)
    {
        if (ReadName(session.Names, command) is not { } mailbox)
        {
            return ImapReply.Bad("GETQUOTAROOT takes a mailbox name.");
        }

        session.Client.Write("* QUOTAROOT ");
        session.Names.Write(session.Client.Output, mailbox);
        session.Client.Write(session.Engine.HasQuota(session.Mail!.User) ? " \"\"\r\n" : "\r\n");
        await WriteQuotaAsync(session);
        return ImapReply.Ok("GETQUOTAROOT completed.");
    }

    public static ValueTask<ImapReply> SetAsync(ImapSession session, ImapCommand command) => ImapReply.No("[NOPERM] Only the operator can change quotas.");

    /// <summary>STORAGE counts in units of 1,024 octets (RFC 9208 5.1).</summary>
    public static long Units(long octets) => (long)(((Int128)octets + 1_023) / 1_024);

    private static async ValueTask<bool> WriteQuotaAsync(ImapSession session)
    {
        if (await session.Engine.ReadQuotaAsync(session.Mail!.User, session.Client.Disconnected) is not var (used, limit))
        {
            return false;
        }

        var resources =
            new (string Name, long Used, long Limit)[] { ("STORAGE", Units(used.Octets), Units(limit.Octets)), ("MESSAGE", used.Messages, limit.Messages) }
            .Where(one => one.Limit > 0).Select(one => string.Create(CultureInfo.InvariantCulture, $"{one.Name} {one.Used} {one.Limit}"));
        session.Client.Write($"* QUOTA \"\" ({string.Join(' ', resources)})\r\n");
        return true;
    }

    private static string? ReadName(MailboxArgument names, ImapCommand command)
    {
        var arguments = new ImapArgumentReader(command.Arguments.Span);
        return names.TryRead(ref arguments, out var name) && arguments.AtEnd ? name : null;
    }
}
