using MailProxy.Store.Engine.Filters;

namespace MailProxy.Store.Engine.Transfer;

/// <summary>An item in an export or import of mail. Each mailbox is followed by its messages, in the order of their UIDs.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "item")]
[JsonDerivedType(typeof(MailboxItem), "mailbox")]
[JsonDerivedType(typeof(MessageItem), "message")]
[JsonDerivedType(typeof(SubscriptionsItem), "subscriptions")]
[JsonDerivedType(typeof(ScriptsItem), "scripts")]
[JsonDerivedType(typeof(ArchivedItem), "archived")]
[JsonDerivedType(typeof(EndItem), "end")]
public abstract record MailItem
{
    /// <summary>A message's content. The stream is valid until the next item is requested.</summary>
    [JsonIgnore]
    public Stream? Content { get; set; }

    /// <summary>The SHA-256 digest of the content, if the item was written to or read from a tar file.</summary>
    public string? Sha256 { get; set; }
}

/// <param name="UidValidity">The mailbox's UIDVALIDITY, or 0 if it has none yet.</param>
public sealed record MailboxItem(string User, string Name, SpecialUse SpecialUse, uint UidValidity, uint UidNext) : MailItem;

/// <param name="HasCrlf">False if the content may have bare line feeds, as files on Unix have.</param>
public sealed record MessageItem(uint Uid, MessageFlags Flags, IReadOnlyList<string> Keywords, DateTimeOffset InternalDate, bool HasCrlf = true) : MailItem;

public sealed record SubscriptionsItem(string User, IReadOnlyList<string> Names) : MailItem;

public sealed record ScriptsItem(string User, UserScripts Scripts) : MailItem;

/// <summary>A message of the archive.</summary>
/// <param name="Id">The message's id, which is unique in this store's archive.</param>
/// <param name="Place">The name of the message's object in the bucket, or an empty string if the message is on the store's disk.</param>
public sealed record ArchivedItem(string Id, DateTimeOffset Time, long Size, string Place) : MailItem;

/// <summary>The last item of a complete stream.</summary>
/// <param name="Error">The reason why the stream ends early, or null.</param>
public sealed record EndItem(TransferCounts Counts, string? Error = null) : MailItem;
