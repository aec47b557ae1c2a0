using MailProxy.Store.Engine.Filters;

namespace MailProxy.Store.Moves.Export;

/// <summary>Reads and writes the JSON that two stores exchange while one copies a user's mail from the other.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(ExportHead))]
[JsonSerializable(typeof(ExportPage))]
[JsonSerializable(typeof(ExportDeliveries))]
[JsonSerializable(typeof(ExportUids))]
internal sealed partial class ExportJson : JsonSerializerContext;

/// <summary>The answer to <c>GET /moves/users/{user}/export</c>: the user's mailbox names and counters at one moment.</summary>
/// <param name="Store">The source store's id.</param>
/// <param name="Hold">
/// The id of the move's hold, or null while the source store still serves the user. A hold is a pause in serving the user, during which the mail does not
/// change. After the user has moved away, the store still sends the same id.
/// </param>
/// <param name="LastUidValidity">The greatest UIDVALIDITY that the source store has used for any user.</param>
/// <param name="Scripts">The user's Sieve scripts, or null if there are none.</param>
/// <param name="Answered">The senders who got a vacation reply (format: docs/store-layout.md); empty if there are none.</param>
public sealed record ExportHead(
    string User, string Store, string? Hold, uint LastUidValidity, IReadOnlyList<ExportedName> Names, IReadOnlyList<string> Subscriptions,
    UserScripts? Scripts = null, byte[]? Answered = null, KeptUidls? Uidls = null);

/// <summary>A mailbox name of an exported user.</summary>
/// <param name="Name">The full name in UTF-8, with <c>/</c> between levels.</param>
/// <param name="SpecialUse">The mailbox's special use (RFC 6154), as a number of the engine's enum SpecialUse.</param>
/// <param name="Mailbox">The mailbox's id at the source store, or 0 for a \Noselect name. A renamed mailbox keeps its id.</param>
/// <param name="UidValidity">The mailbox's UIDVALIDITY (RFC 9051 2.3.1.1), or 0 for a \Noselect name.</param>
/// <param name="UidNext">The mailbox's next UID, or 0 for a \Noselect name.</param>
/// <param name="HighestModSeq">The mailbox's highest mod-sequence (RFC 7162), or 0 for a \Noselect name.</param>
/// <param name="FirstRecent">
/// Messages from this UID on are still \Recent: no session has been told about them yet (RFC 3501 2.3.2). If the value is 0, no message counts as \Recent.
/// </param>
public sealed record ExportedName(string Name, byte SpecialUse, ulong Mailbox, uint UidValidity, uint UidNext, ulong HighestModSeq, uint FirstRecent = 0);

/// <summary>
/// The answer to <c>GET /moves/users/{user}/export/{mailbox}?since=&amp;after=</c>: a page of the mailbox's messages. A message is listed only if its
/// mod-sequence is greater than "since" and its UID is greater than "after".
/// </summary>
/// <param name="Messages">The messages, sorted by UID.</param>
/// <param name="IsLast">True if this is the last page.</param>
public sealed record ExportPage(IReadOnlyList<ExportedMessage> Messages, bool IsLast);

/// <summary>A message of an exported mailbox.</summary>
/// <param name="Keywords">The flags that are not system flags.</param>
/// <param name="InternalDate">The message's internal date with its zone.</param>
/// <param name="Digest">SHA-256 of the content, 32 octets.</param>
/// <param name="Saved">
/// The time at which the message was added to its mailbox, in seconds since 1970. If the value is 0, the internal date is used instead.
/// </param>
public sealed record ExportedMessage(
    uint Uid, ulong ModSeq, ushort Flags, IReadOnlyList<string> Keywords, DateTimeOffset InternalDate, long Size, byte[] Digest, uint Saved = 0);

/// <summary>
/// The answer to <c>GET /moves/users/{user}/export/taken?after=&amp;since=</c>: a page of recent deliveries to the user. In the query, "after" is the last
/// digest of the previous page, in hexadecimal. Deliveries before the time "since" are left out. Without "since", the answer has deliveries of any age.
/// </summary>
/// <param name="Copies">The deliveries, sorted by digest.</param>
/// <param name="IsLast">True if this is the last page.</param>
/// <param name="Now">
/// The current time by the source store's clock, in seconds since 1970. Null if the source store runs an older version, which also ignores "since" in the
/// query.
/// </param>
public sealed record ExportDeliveries(IReadOnlyList<RecentDelivery> Copies, bool IsLast, long? Now = null);
