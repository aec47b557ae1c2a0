using MailProxy.Store.Imap.Commands;
using MailProxy.Store.Imap.Fetch;

namespace MailProxy.Store.Imap.Notify;

/// <summary>
/// NOTIFY (RFC 5465):
/// <code>
/// NOTIFY "NONE" / "SET" [SP "STATUS"] 1*(SP "(" filter [SP mailboxes] SP ("NONE" / "(" event *(SP event) ")") ")")
/// </code>
/// </summary>
internal static class NotifyCommand
{
    private static readonly NotifyEvents[] Known = Enum.GetValues<NotifyEvents>()[1..^1];

    public static async ValueTask<ImapReply> RunAsync(ImapSession session, ImapCommand command)
    {
        if (TryRead(session.Names, command, out var wantsStatus) is not { } groups)
        {
            return ImapReply.Bad("NOTIFY takes NONE, or SET and groups such as (personal (MessageNew MessageExpunge)).");
        }

        if (groups.Exists(group => group.Events.HasFlag(NotifyEvents.Other)))
        {
            return ImapReply.No($"[BADEVENT ({string.Join(' ', Known)})] Only these events are supported.");
        }

        if (!groups.TrueForAll(group => group.HasValidEvents))
        {
            return ImapReply.Bad("MessageNew and MessageExpunge go together, FlagChange needs both, and the selected mailbox has no other events.");
        }

        session.Notifier = groups.Count == 0 ? null : new(session, groups);
        await (session.Notifier?.BeginAsync(wantsStatus) ?? ValueTask.CompletedTask);
        return ImapReply.Ok("NOTIFY completed.");
    }

    private static List<EventGroup>? TryRead(MailboxArgument names, ImapCommand command, out bool wantsStatus)
    {
        wantsStatus = false;
        var arguments = new ImapArgumentReader(command.Arguments.Span);
        if (!arguments.TryReadWord("SET") || !arguments.TryReadSpace())
        {
            return Ascii.EqualsIgnoreCase(command.Arguments.Span, "NONE") ? [] : null;
        }

        wantsStatus = arguments.TryReadWord("STATUS") && arguments.TryReadSpace();
        List<EventGroup> groups = [];
        do
        {
            CommandLimit.EventGroups.Check(groups.Count + 1);
            if (!arguments.TryRead((byte)'(') || ReadGroup(names, ref arguments) is not { } group || !arguments.TryRead((byte)')'))
            {
                return null;
            }

            groups.Add(group);
        }
        while (arguments.TryReadSpace());
        CommandLimit.EventMailboxes.Check(groups.Sum(group => group.Names.Count));
        return arguments.AtEnd && groups.Count(group => group.IsSelected) <= 1 ? groups : null;
    }

    private static EventGroup? ReadGroup(MailboxArgument names, ref ImapArgumentReader arguments)
    {
        var group = new EventGroup(arguments.TryReadAtom(out var atom) ? Encoding.ASCII.GetString(atom).ToUpperInvariant() : "", [], NotifyEvents.None, []);
        var isRead = arguments.TryReadSpace() && (group.Filter is "SUBTREE" or "MAILBOXES"
            ? TryReadNames(names, ref arguments, group.Names) && arguments.TryReadSpace()
            : group.IsSelected || group.Filter is "INBOXES" or "PERSONAL" or "SUBSCRIBED");
        if (!isRead || !arguments.TryRead((byte)'('))
        {
            return isRead && arguments.TryReadWord("NONE") ? group : null;
        }

        do
        {
            if (!arguments.TryReadAtom(out atom))
            {
                return null;
            }

            var name = Encoding.ASCII.GetString(atom);
            var known = Known.FirstOrDefault(one => name.Equals(one.ToString(), StringComparison.OrdinalIgnoreCase), NotifyEvents.Other);
            var items = group.Items;
            if (known == NotifyEvents.MessageNew && arguments.Rest is [(byte)' ', (byte)'(', ..]
                && !(group.IsSelected && arguments.TryReadSpace() && FetchParser.TryReadItems(ref arguments, out items)))
            {
                return null;
            }

            group = group with { Events = group.Events | known, Items = items };
        }
        while (arguments.TryReadSpace());
        return arguments.TryRead((byte)')') ? group : null;
    }

    private static bool TryReadNames(MailboxArgument names, ref ImapArgumentReader arguments, List<string> read)
    {
        var isList = arguments.TryRead((byte)'(');
        do
        {
            if (!names.TryRead(ref arguments, out var name))
            {
                return false;
            }

            read.Add(name);
        }
        while (isList && arguments.TryReadSpace());
        return !isList || arguments.TryRead((byte)')');
    }
}
