using MailProxy.Store.Engine.Filters;

namespace MailProxy.Store.Engine.Moves;

/// <summary>
/// Writes the values of the table <c>moves</c> as JSON, so that operators can read them. JSON is larger than a binary format, but the table is small.
/// </summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(StoredMove))]
[JsonSerializable(typeof(StagedNames))]
internal sealed partial class StoredMoveJson : JsonSerializerContext;

/// <summary>Records that a user has moved to another store.</summary>
/// <param name="Hold">Id of the hold (a pause in serving the user) during which the mail was copied.</param>
/// <param name="IsPurged">True if the user's old mail in this store has been deleted.</param>
/// <param name="Time">When the user left. Versions up to commit e2ebe377 recorded none.</param>
/// <param name="HasGaps">True if the move may have left out damaged messages.</param>
/// <param name="MergedInto">See <see cref="Holding.MergedInto"/>.</param>
internal sealed record ForwardingRecord(
    string Move, string Hold, FenceTarget To, bool IsPurged = false, DateTimeOffset? Time = null, bool HasGaps = false,
    InboxCounters? MergedInto = null);

/// <summary>The name of a mailbox at the source store. The user gets a mailbox with this name when this store begins to serve the copied mail.</summary>
/// <param name="Name">The mailbox's name in normal form.</param>
/// <param name="Source">The mailbox's id at the source store, or 0 for a \Noselect name.</param>
internal sealed record StagedName(string Name, SpecialUse SpecialUse, ulong Source);

/// <summary>The database's record of a user who is moving or has moved. Holds are not recorded, because they end with the process.</summary>
/// <param name="Fence">The record of the user's move to another store, or null if the user has not left this store.</param>
/// <param name="Stage">The mail that was copied from another store, but is not served here yet. Null if there is none.</param>
/// <param name="Activated">The id of the last move that brought the user here, or null if no move did.</param>
internal sealed record StoredMove(ForwardingRecord? Fence, StageRecord? Stage, string? Activated)
{
    /// <summary>The record of users who have never moved.</summary>
    public static StoredMove None { get; } = new(null, null, null);
}

/// <summary>A copy of a user's mail from another store. The mail is still arriving, or the copy is complete and waits to be activated.</summary>
/// <param name="From">The base address of the source store. It comes from the last request to pull (fetch) the user's mail.</param>
/// <param name="Hold">Id of the hold (a pause in serving the user) during which the copy was completed. While the copy is incomplete, the id is null.</param>
/// <param name="Source">The id of the source store, or null until a pull has reached that store. The copy uses the mailbox ids of the source store.</param>
/// <param name="Touched">The time at which the last pull began, in seconds since 1970. Older versions recorded 0.</param>
/// <param name="Run">The source's <see cref="ExportHead.Run"/> at the first pull.</param>
/// <param name="SourceActivated">The source's <see cref="ExportHead.ActivatedMove"/> at the last pull.</param>
/// <param name="HasGaps">True if a pull has left out damaged messages, or the source is an old copy.</param>
internal sealed record StageRecord(
    string Move, string From, string? Hold, string? Source = null, long Touched = 0, string? Run = null,
    string? SourceActivated = null, bool HasGaps = false);

/// <summary>The user's mailbox names and subscriptions at the source store. The user gets them together with the copied mail.</summary>
/// <param name="LastUidValidity">The source store's greatest UIDVALIDITY. New mailboxes here must get a greater UIDVALIDITY.</param>
/// <param name="Scripts">The user's Sieve scripts, or null if there are none.</param>
/// <param name="Answered">The senders who got a vacation reply (format: docs/store-layout.md), or null if there are none.</param>
/// <param name="Run">The source's <see cref="ExportHead.Run"/> at the pull that brought these names.</param>
internal sealed record StagedNames(
    IReadOnlyList<StagedName> Names, IReadOnlyList<string> Subscriptions, uint LastUidValidity, UserScripts? Scripts = null, byte[]? Answered = null,
    KeptUidls? Uidls = null, string? Run = null);
