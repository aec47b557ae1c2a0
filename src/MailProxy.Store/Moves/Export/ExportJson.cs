namespace MailProxy.Store.Moves.Export;

/// <summary>Reads and writes the JSON that two stores exchange while one copies a user's mail from the other.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(ExportHead))]
[JsonSerializable(typeof(ExportPage))]
[JsonSerializable(typeof(ExportDeliveries))]
[JsonSerializable(typeof(ExportUids))]
internal sealed partial class ExportJson : JsonSerializerContext;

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
/// <param name="Now">The current time by the source store's clock, in seconds since 1970.</param>
public sealed record ExportDeliveries(IReadOnlyList<RecentDelivery> Copies, bool IsLast, long Now);
