using System.ComponentModel.DataAnnotations;
using MailProxy.Store.Engine.Archive;
using MailProxy.Store.Engine.Filters;
using MailProxy.Store.Engine.Heap;
using MailProxy.Store.Engine.Postgres;

namespace MailProxy.Store.Engine;

/// <summary>Settings of a store: its folder, its engine and its limits.</summary>
public sealed class StoreOptions
{
    /// <summary>Folder that holds all mail. It is created if it is missing. Only one process may use it.</summary>
    [Required]
    public string Data { get; set; } = "";

    /// <summary>
    /// Storage format for a new data folder. heap: messages are appended to large files. hashed: each message has its own file. database: messages are in
    /// PostgreSQL. maildir: like hashed, but the mail also appears in Maildirs that Dovecot can read. auto: the same as heap. A folder that already has mail
    /// keeps its engine until `mailproxy store convert` changes it.
    /// </summary>
    public EngineKind Engine { get; set; }

    /// <summary>
    /// Which duplicate data are stored only once. delivery: a message is stored once for all its recipients and copies. content: equal bodies of different
    /// deliveries are also stored once. parts: equal attachments are also stored once, and everything is decoded and compressed. The values content and parts
    /// need the engine heap or database.
    /// </summary>
    public SingleInstance SingleInstance { get; set; }

    /// <summary>Settings that decide when the disk space of deleted mail is reclaimed. They apply if Engine is heap.</summary>
    public HeapOptions Heap { get; set; } = new();

    /// <summary>Connection to PostgreSQL for the engine database.</summary>
    public PostgresOptions Database { get; set; } = new();

    /// <summary>How much mail each user may keep.</summary>
    public QuotaOptions Quota { get; set; } = new();

    /// <summary>A copy of every message that the store accepts. Users cannot delete it.</summary>
    public ArchiveOptions Archive { get; set; } = new();

    /// <summary>How users' Sieve scripts send mail.</summary>
    public SieveOptions Sieve { get; set; } = new();

    /// <summary>Maximum size of a message in bytes. The limit applies to mail by LMTP, by IMAP and from other stores.</summary>
    /// <remarks>The default, 150 MB, is the maximum of Exchange Online. LMTP announces the limit as SIZE, and IMAP as APPENDLIMIT.</remarks>
    [Range(1, double.PositiveInfinity)]
    public long MaxMessageOctets { get; set; } = 150L * 1024 * 1024;

    /// <summary>Maximum number of mailboxes of one user.</summary>
    /// <remarks>The default, 10,000, is the number of labels that Gmail allows. The minimum is 6, because each new user gets 6 mailboxes.</remarks>
    [Range(6, double.PositiveInfinity)]
    public int MaxMailboxes { get; set; } = 10_000;

    /// <summary>Maximum number of keywords on one message.</summary>
    /// <remarks>Dovecot's mbox format and Courier allow only 26 keywords. Thunderbird's tags need far fewer than 64 keywords.</remarks>
    [Range(0, double.PositiveInfinity)]
    public int MaxKeywords { get; set; } = 64;

    /// <summary>New mail is refused when the disk has fewer free bytes than this.</summary>
    /// <remarks>The database needs some free space even to record deletions.</remarks>
    [Range(0, double.PositiveInfinity)]
    public long MinFreeOctets { get; set; } = 64L * 1024 * 1024;

    /// <summary>Number of threads that write to the disk and wait for it (fsync). They store large messages, and messages with several recipients.</summary>
    /// <remarks>A journalling file system commits all waiting fsyncs together. With 16 threads, the cost of each fsync falls to a fifteenth.</remarks>
    [Range(1, 256)]
    public int SyncThreads { get; set; } = 16;

    /// <summary>Maximum number of messages whose metadata stay cached in memory after their mailboxes are closed. Each message takes about 100 bytes.</summary>
    [Range(0, double.PositiveInfinity)]
    public int MaxIdleEntries { get; set; } = 500_000;

    /// <summary>Maximum number of users whose mailbox names stay in memory although no session uses them.</summary>
    [Range(0, double.PositiveInfinity)]
    public int MaxIdleUsers { get; set; } = 4_096;

    /// <summary>A message that a proxy delivers again within this time is acknowledged, but not stored a second time. 0: every copy is stored.</summary>
    /// <remarks>
    /// If a sender gets no reply, it sends the message again within hours (RFC 5321 4.5.4.1). The proxy tells the store that the sender got no reply, so that
    /// the store can skip the second copy. The store recognizes the copy by its sender and by its content below the trace fields. Each remembered message takes
    /// about 200 bytes of the database.
    /// </remarks>
    [Range(typeof(TimeSpan), "00:00:00", "7.00:00:00")]
    public TimeSpan RepeatWindow { get; set; } = TimeSpan.FromDays(1);

    /// <summary>Returns a line for each wrong setting: the setting's path, and what to do.</summary>
    public IEnumerable<string> Validate(string path)
    {
        if (string.IsNullOrWhiteSpace(Data))
        {
            yield return $"{path}:{nameof(Data)} is missing: name the folder that is to hold the mail.";
        }
        else if (Data.Contains('\0', StringComparison.Ordinal))
        {
            yield return $"{path}:{nameof(Data)} holds a NUL character.";
        }

        foreach (var error in SettingRanges.Validate(this, path).Concat(SettingRanges.Validate(Heap, $"{path}:{nameof(Heap)}"))
            .Concat(Quota.Validate($"{path}:{nameof(Quota)}")).Concat(Archive.Validate($"{path}:{nameof(Archive)}"))
            .Concat(Sieve.Validate($"{path}:{nameof(Sieve)}")))
        {
            yield return error;
        }

        if (ProblemWith(Engine) is { } problem)
        {
            yield return $"{path}:{problem}";
        }
    }

    /// <summary>
    /// Returns the settings for a copy of this store. The copy has no limit on message size, because existing mail may exceed the current limit.
    /// </summary>
    internal StoreOptions With(string data, EngineKind engine)
    {
        var copy = (StoreOptions)MemberwiseClone();
        (copy.Data, copy.Engine, copy.MaxMessageOctets) = (data, engine, long.MaxValue);
        return copy;
    }

    /// <summary>
    /// Checks that the engine supports all settings. Returns null if it does. Otherwise, returns a text that names the unsupported setting and says how to fix
    /// it.
    /// </summary>
    internal string? ProblemWith(EngineKind engine) => engine switch
    {
        EngineKind.Database when Database.FindProblem() is { } problem => $"{nameof(Database)}:{problem}",
        EngineKind.Hashed or EngineKind.Maildir when SingleInstance != SingleInstance.Delivery =>
            $"{nameof(SingleInstance)}: the engine {EngineChoice.NameOf(engine)} keeps each message in a plain file; use delivery, or the engine heap.",
        _ => null,
    };
}

/// <summary>Which duplicate data are stored only once. Each value includes the ones before it.</summary>
public enum SingleInstance
{
    /// <summary>A message is stored once for all recipients of a delivery, and for all its copies.</summary>
    Delivery,

    /// <summary>Messages share an equal body.</summary>
    Content,

    /// <summary>Messages share equal MIME parts. Base64 is decoded, and everything is compressed.</summary>
    Parts,
}
