using MailProxy.Store.Imap.Fetch;

namespace MailProxy.Store.Imap.Notify;

/// <summary>An event group of NOTIFY: a set of mailboxes, and the events in them that the client wants to be notified of (RFC 5465 5 and 6).</summary>
/// <param name="Filter">SELECTED, SELECTED-DELAYED, INBOXES, PERSONAL, SUBSCRIBED, SUBTREE or MAILBOXES.</param>
/// <param name="Names">The names after SUBTREE or MAILBOXES.</param>
/// <param name="Items">The FETCH items to send for each new message in the selected mailbox.</param>
internal sealed record EventGroup(string Filter, List<string> Names, NotifyEvents Events, List<FetchItem> Items)
{
    private const NotifyEvents NewAndExpunge = NotifyEvents.MessageNew | NotifyEvents.MessageExpunge;

    public bool IsSelected => Filter is "SELECTED" or "SELECTED-DELAYED";

    /// <summary>RFC 5465 5 and 6.1 forbid the other combinations.</summary>
    public bool HasValidEvents =>
        (Events.HasFlag(NewAndExpunge) || (Events & (NewAndExpunge | NotifyEvents.FlagChange)) == 0)
        && !(IsSelected && (Events & (NotifyEvents.MailboxName | NotifyEvents.SubscriptionChange)) != 0);

    // A Sieve script can deliver mail to any mailbox, so INBOXES covers all mailboxes (RFC 5465 6.3).
    public bool Covers(string name, bool isSubscribed) => Filter switch
    {
        "INBOXES" or "PERSONAL" => true,
        "SUBSCRIBED" => isSubscribed,
        "SUBTREE" => Names.Exists(top => name == top || name.StartsWith(top + "/", StringComparison.Ordinal)),
        _ => Names.Contains(name),
    };
}

[Flags]
internal enum NotifyEvents
{
    None = 0,
    MessageNew = 1,
    MessageExpunge = 2,
    FlagChange = 4,
    MailboxName = 8,
    SubscriptionChange = 16,

    /// <summary>An event that the store does not know.</summary>
    Other = 32,
}
