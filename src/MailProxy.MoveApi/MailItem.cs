namespace MailProxy.MoveApi;

/// <summary>An item in an export or import of mail. Each mailbox is followed by its messages, in the order of their UIDs.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "item")]
[JsonDerivedType(typeof(MailboxItem), "mailbox")]
[JsonDerivedType(typeof(MessageItem), "message")]
[JsonDerivedType(typeof(SubscriptionsItem), "subscriptions")]
[JsonDerivedType(typeof(ScriptsItem), "scripts")]
[JsonDerivedType(typeof(ArchivedItem), "archived")]
[JsonDerivedType(typeof(FlagsItem), "flags")]
[JsonDerivedType(typeof(DamagedItem), "damaged")]
[JsonDerivedType(typeof(SetAsideItem), "set-aside")]
[JsonDerivedType(typeof(ProblemItem), "problem")]
[JsonDerivedType(typeof(ProgressItem), "progress")]
[JsonDerivedType(typeof(EndItem), "end")]
public abstract record MailItem
{
    /// <summary>A message's content. The stream is valid until the next item is requested.</summary>
    [JsonIgnore]
    public Stream? Content { get; set; }

    /// <summary>The SHA-256 digest of the content, if the item was written to or read from a tar file.</summary>
    public string? Sha256 { get; set; }

    /// <summary>Returns the user whose mail this item is. A message belongs to the user of the item before it.</summary>
    public string OwnerOr(string before) => this switch
    {
        MailboxItem item => item.User,
        SubscriptionsItem item => item.User,
        ScriptsItem item => item.User,
        FlagsItem item => item.User,
        DamagedItem item => item.User,
        ArchivedItem item => item.User ?? before,
        _ => before,
    };

    /// <summary>False if the item's JSON lacked a member, or had a value that no store writes.</summary>
    internal bool IsWhole() => this switch
    {
        MailboxItem item => item is { User: not null, Name: not null } && Enum.IsDefined(item.SpecialUse) && item.Uidls is not { IsValid: false }
            && item.Origin is null or { Store: not null, Id: not null }
            && item.Departure is null or { Move: not null, To: { Store: not null, Host: not null } },
        MessageItem item => AreFlags(item.Flags, item.Keywords),
        SubscriptionsItem item => item is { User: not null, Names: not null } && item.Names.All(name => name is not null),
        ScriptsItem item => item is { User: not null, Scripts: not null },
        ArchivedItem item => item is { Id: not null, Place: not null, Time.Year: < 9999 },
        FlagsItem item => item is { User: not null, Messages: not null } && item.Messages.All(one => one is not null && AreFlags(one.Flags, one.Keywords)),
        DamagedItem item => item is { User: not null, Mailbox: not null, Problem: not null },
        SetAsideItem { Path: null } or ProblemItem { Text: null } or ProgressItem { Counts: null } or EndItem { Counts: null } => false,
        _ => true,
    };

    private static bool AreFlags(MessageFlags flags, IReadOnlyList<string>? keywords) =>
        Enum.GetValues<MessageFlags>().Aggregate(flags, (rest, known) => rest & ~known) == 0 && keywords?.All(keyword => keyword is not null) == true;
}

/// <param name="UidValidity">The mailbox's UIDVALIDITY, or 0 if it has none yet.</param>
public sealed record MailboxItem(string User, string Name, SpecialUse SpecialUse, uint UidValidity, uint UidNext) : MailItem
{
    /// <summary>The time at which the mailbox had these numbers, if it is known.</summary>
    public DateTimeOffset? Time { get; init; }

    public ulong? HighestModSeq { get; init; }

    /// <summary>For an INBOX that came from another server.</summary>
    public KeptUidls? Uidls { get; init; }

    /// <summary>True if a later import may bring more messages with the next UIDs, as the second pass over a Maildir does.</summary>
    public bool? MayGrow { get; init; }

    /// <summary>In a backup: the store that wrote it. Versions up to commit e2ebe377 wrote none.</summary>
    public BackupOrigin? Origin { get; init; }

    /// <summary>In a restore: where the user lives now, if that is another store.</summary>
    public Departure? Departure { get; init; }
}

/// <param name="Id">The id of the store's data folder.</param>
/// <param name="IsWhole">False if the backup is of one user.</param>
public sealed record BackupOrigin(string Store, string Id, bool IsWhole);

/// <param name="Move">The id of the move that took the user away, as far as it is known.</param>
public sealed record Departure(string Move, FenceTarget To);

/// <param name="HasCrlf">False if the content may have bare line feeds, as files on Unix have.</param>
public sealed record MessageItem(uint Uid, MessageFlags Flags, IReadOnlyList<string> Keywords, DateTimeOffset InternalDate, bool HasCrlf = true) : MailItem;

public sealed record SubscriptionsItem(string User, IReadOnlyList<string> Names) : MailItem;

public sealed record ScriptsItem(string User, UserScripts Scripts) : MailItem
{
    /// <summary>The exact octets of the scripts that are not UTF-8, by name. Only set-aside mail of other stores has this.</summary>
    public IReadOnlyDictionary<string, byte[]>? Octets { get; init; }
}

/// <summary>A message of the archive.</summary>
/// <param name="Id">The message's id, which is unique in this store's archive.</param>
/// <param name="Place">The name of the message's object in the bucket, or an empty string if the message is on the store's disk.</param>
/// <param name="User">The user whose archive has the message. Only set-aside mail has this.</param>
public sealed record ArchivedItem(string Id, DateTimeOffset Time, long Size, string Place, string? User = null) : MailItem;

/// <summary>Flags of messages that the store may have already. Only set-aside mail has such items.</summary>
public sealed record FlagsItem(string User, uint UidValidity, IReadOnlyList<FlagsOfMessage> Messages) : MailItem;

public sealed record FlagsOfMessage(uint Uid, long Size, DateTimeOffset InternalDate, ulong ModSeq, MessageFlags Flags, IReadOnlyList<string> Keywords);

/// <summary>Stands for a message that is passed over. Backup files have no such items.</summary>
/// <param name="Uid">The message's UID, or 0 if it has none.</param>
public sealed record DamagedItem(string User, string Mailbox, uint Uid, string Problem) : MailItem
{
    internal ulong Link { get; init; }

    /// <summary>The row of the message's mailbox. The key is null for the archive.</summary>
    internal (byte[]? Key, byte[]? Value) Row { get; init; }

    public override string ToString() => $"{User}, {Mailbox}{(Uid == 0 ? "" : $", UID {Uid}")}: {Problem}".ReplaceLineEndings(" ");
}

/// <summary>Something in the folder <c>set-aside</c> that waits to be put back.</summary>
/// <param name="User">The recipient of a single message, if the message names one.</param>
public sealed record SetAsideItem(string Path, string? User) : MailItem;

/// <summary>Something that is wrong, and is not about one message.</summary>
public sealed record ProblemItem(string Text) : MailItem;

/// <summary>The totals of a request so far.</summary>
public sealed record ProgressItem(TransferCounts Counts) : MailItem;

/// <summary>The last item of a complete stream.</summary>
/// <param name="Error">The reason why the stream ends early, or null.</param>
public sealed record EndItem(TransferCounts Counts, string? Error = null) : MailItem;
