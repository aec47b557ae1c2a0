namespace MailProxy.Store.Engine.Transfer;

/// <summary>An item of mail on its way into a store or out of it. Each mailbox is followed by its messages, in the order of their UIDs.</summary>
internal abstract record MailItem;

/// <param name="UidValidity">0 if the mailbox has none yet.</param>
internal sealed record MailboxItem(string User, string Name, SpecialUse SpecialUse, uint UidValidity, uint UidNext) : MailItem;

/// <param name="Content">Can be read until the next item is taken.</param>
/// <param name="HasCrlf">False if the content may have bare line feeds, as files on Unix have.</param>
internal sealed record MessageItem(
    uint Uid, MessageFlags Flags, IReadOnlyList<string> Keywords, DateTimeOffset InternalDate, Stream Content, bool HasCrlf = true) : MailItem;

internal sealed record SubscriptionsItem(string User, IReadOnlyList<string> Names) : MailItem;
