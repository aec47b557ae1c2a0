namespace MailProxy.Store.Imap.Commands;

/// <summary>CREATE (with USE, RFC 6154), DELETE, RENAME, SUBSCRIBE and UNSUBSCRIBE (RFC 9051 6.3).</summary>
internal static class MailboxCommands
{
    public static async ValueTask<ImapReply> CreateAsync(ImapSession session, ImapCommand command)
    {
        if (!TryReadCreate(session.Names, command, out var name, out var use))
        {
            return ImapReply.Bad("CREATE takes a mailbox name.");
        }

        if (use is null)
        {
            return ImapReply.No("[USEATTR] This special use is not supported.");
        }

        // A separator at the end of the name only says that the client will create child mailboxes (RFC 9051 6.3.4).
        name = name.TrimEnd('/');
        var outcome = await session.Mail!.CreateAsync(name, use.Value, session.Client.Disconnected);
        await using var created = outcome == MailboxOutcome.Done ? await session.Mail.OpenAsync(name, session.Client.Disconnected) : null;
        return created is null ? Reply("CREATE", outcome) : ImapReply.Ok($"[MAILBOXID {ObjectIds.Of(created.Snapshot)}] CREATE completed.");
    }

    public static async ValueTask<ImapReply> DeleteAsync(ImapSession session, ImapCommand command) =>
        TryReadName(session.Names, command, out var name)
            ? Reply("DELETE", await session.Mail!.DeleteAsync(name, session.Client.Disconnected))
            : ImapReply.Bad("DELETE takes a mailbox name.");

    public static async ValueTask<ImapReply> RenameAsync(ImapSession session, ImapCommand command) =>
        TryReadNames(session.Names, command, out var from, out var to)
            ? Reply("RENAME", await session.Mail!.RenameAsync(from, to.TrimEnd('/'), session.Client.Disconnected))
            : ImapReply.Bad("RENAME takes two mailbox names.");

    /// <summary>Runs both SUBSCRIBE and UNSUBSCRIBE.</summary>
    public static async ValueTask<ImapReply> SetSubscribedAsync(ImapSession session, ImapCommand command)
    {
        if (!TryReadName(session.Names, command, out var name) || name.Length == 0)
        {
            return ImapReply.Bad($"{command.Verb} takes a mailbox name.");
        }

        await session.Mail!.SetSubscribedAsync(name, command.Verb == "SUBSCRIBE", session.Client.Disconnected);
        return ImapReply.Ok($"{command.Verb} completed.");
    }

    private static ImapReply Reply(string verb, MailboxOutcome outcome) => outcome switch
    {
        MailboxOutcome.Done => ImapReply.Ok($"{verb} completed."),
        MailboxOutcome.NotFound => ImapReply.NoMailbox,
        MailboxOutcome.AlreadyExists => ImapReply.No("[ALREADYEXISTS] A mailbox with this name exists."),
        MailboxOutcome.InvalidName => ImapReply.No("[CANNOT] Not a valid mailbox name."),
        _ => ImapReply.No("[CANNOT] This mailbox cannot be deleted."),
    };

    private static bool TryReadName(MailboxArgument names, ImapCommand command, out string name)
    {
        var arguments = new ImapArgumentReader(command.Arguments.Span);
        return names.TryRead(ref arguments, out name) && arguments.AtEnd;
    }

    private static bool TryReadNames(MailboxArgument names, ImapCommand command, out string from, out string to)
    {
        to = "";
        var arguments = new ImapArgumentReader(command.Arguments.Span);
        return names.TryRead(ref arguments, out from) && arguments.TryReadSpace() && names.TryRead(ref arguments, out to)
            && arguments.AtEnd;
    }

    // Sets "use" to null if the client asks for an unknown special use, or for more than one.
    private static bool TryReadCreate(MailboxArgument names, ImapCommand command, out string name, out SpecialUse? use)
    {
        use = SpecialUse.None;
        var arguments = new ImapArgumentReader(command.Arguments.Span);
        if (!names.TryRead(ref arguments, out name))
        {
            return false;
        }

        if (arguments.AtEnd)
        {
            return true;
        }

        if (!arguments.TryReadSpace() || !arguments.TryRead((byte)'(') || !arguments.TryReadWord("USE") || !arguments.TryReadSpace()
            || !arguments.TryRead((byte)'('))
        {
            return false;
        }

        var uses = Encoding.ASCII.GetString(arguments.Rest);
        if (!uses.EndsWith("))", StringComparison.Ordinal))
        {
            return false;
        }

        use = SpecialUseText.Find(uses[..^2]);
        return true;
    }
}
