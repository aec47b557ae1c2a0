namespace MailProxy.MoveApi;

/// <summary>The answer to <c>GET /moves/users/{user}/export</c>: the user's mailbox names and counters at one moment.</summary>
/// <param name="Store">The source store's id.</param>
/// <param name="Hold">
/// The id of the move's hold, or null while the source store still serves the user. A hold is a pause in serving the user, during which the mail does not
/// change. After the user has moved away, the store still sends the same id.
/// </param>
/// <param name="LastUidValidity">The greatest UIDVALIDITY that the source store has used for any user.</param>
/// <param name="Scripts">The user's Sieve scripts, or null if there are none.</param>
/// <param name="Answered">The senders who got a vacation reply (format: docs/store-layout.md); empty if there are none.</param>
/// <param name="Run">Differs after each start of the store, before which its disk may have been put back. Null for pushed mail.</param>
/// <param name="ActivatedMove">The last move that brought the user to the store, or null.</param>
public sealed record ExportHead(
    string User, string Store, string? Hold, uint LastUidValidity, IReadOnlyList<ExportedName> Names, IReadOnlyList<string> Subscriptions,
    UserScripts? Scripts = null, byte[]? Answered = null, KeptUidls? Uidls = null, string? Run = null, string? ActivatedMove = null);

/// <summary>A mailbox name of an exported user.</summary>
/// <param name="Name">The full name in UTF-8, with <c>/</c> between levels.</param>
/// <param name="SpecialUse">The mailbox's special use (RFC 6154), as a number of the enum SpecialUse.</param>
/// <param name="Mailbox">The mailbox's id at the source store, or 0 for a \Noselect name. A renamed mailbox keeps its id.</param>
/// <param name="UidValidity">The mailbox's UIDVALIDITY (RFC 9051 2.3.1.1), or 0 for a \Noselect name.</param>
/// <param name="UidNext">The mailbox's next UID, or 0 for a \Noselect name.</param>
/// <param name="HighestModSeq">The mailbox's highest mod-sequence (RFC 7162), or 0 for a \Noselect name.</param>
/// <param name="FirstRecent">
/// Messages from this UID on are still \Recent: no session has been told about them yet (RFC 3501 2.3.2). If the value is 0, no message counts as \Recent.
/// </param>
public sealed record ExportedName(string Name, byte SpecialUse, ulong Mailbox, uint UidValidity, uint UidNext, ulong HighestModSeq, uint FirstRecent = 0);
