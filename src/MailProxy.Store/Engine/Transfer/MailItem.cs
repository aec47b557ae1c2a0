using MailProxy.Store.Engine.Filters;

namespace MailProxy.Store.Engine.Transfer;

/// <summary>An item of mail on its way into a store or out of it. Each mailbox is followed by its messages, in the order of their UIDs.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "item")]
[JsonDerivedType(typeof(MailboxItem), "mailbox")]
[JsonDerivedType(typeof(MessageItem), "message")]
[JsonDerivedType(typeof(SubscriptionsItem), "subscriptions")]
[JsonDerivedType(typeof(ScriptsItem), "scripts")]
[JsonDerivedType(typeof(ArchivedItem), "archived")]
[JsonDerivedType(typeof(EndItem), "end")]
public abstract record MailItem
{
    /// <summary>A message's content. It can be read until the next item is taken.</summary>
    [JsonIgnore]
    public Stream? Content { get; set; }

    /// <summary>The SHA-256 digest of the content, if the item has been in a file.</summary>
    public string? Sha256 { get; set; }
}

/// <param name="UidValidity">0 if the mailbox has none yet.</param>
public sealed record MailboxItem(string User, string Name, SpecialUse SpecialUse, uint UidValidity, uint UidNext) : MailItem;

/// <param name="HasCrlf">False if the content may have bare line feeds, as files on Unix have.</param>
public sealed record MessageItem(uint Uid, MessageFlags Flags, IReadOnlyList<string> Keywords, DateTimeOffset InternalDate, bool HasCrlf = true) : MailItem;

public sealed record SubscriptionsItem(string User, IReadOnlyList<string> Names) : MailItem;

public sealed record ScriptsItem(string User, UserScripts Scripts) : MailItem;

/// <summary>A message of the archive.</summary>
/// <param name="Id">A name for the message that no other in this store's archive has.</param>
/// <param name="Place">The name of its object in the bucket, or an empty string if it is on the store.</param>
public sealed record ArchivedItem(string Id, DateTimeOffset Time, long Size, string Place) : MailItem;

/// <summary>The last item of a complete stream.</summary>
/// <param name="Error">The reason why the stream ends early, or null.</param>
public sealed record EndItem(TransferCounts Counts, string? Error = null) : MailItem;
