namespace MailProxy.Store.Engine.Database;

/// <summary>
/// The database's tables. In the database, their names are in lower case. Stored batches contain the enum's values, so add new tables only at the end.
/// </summary>
internal enum StoreTable
{
    /// <summary>The layout's version and the next free numbers, in RocksDB's default column family.</summary>
    Default,

    /// <summary>Maps a user and a mailbox name to the mailbox's <see cref="MailboxRecord"/>. The key of a row is <c>user NUL name</c>.</summary>
    Mailboxes,

    /// <summary>Maps a mailbox id to the mailbox's <see cref="MailboxCounters"/>.</summary>
    Counters,

    /// <summary>Maps a mailbox id and a UID to the message's <see cref="StoredMessage"/>.</summary>
    Messages,

    /// <summary>Maps a link number to the message's <see cref="MessageStructure"/>.</summary>
    Structures,

    /// <summary>Subscribed names. The key of a row is <c>user NUL name</c>, and the value is empty.</summary>
    Subscriptions,

    /// <summary>Hard links and mailboxes to remove. The key of a row is a <see cref="Database.Garbage"/>, and the value is empty.</summary>
    Garbage,

    /// <summary>Maps a user to the user's <see cref="Moves.StoredMove"/>.</summary>
    Moves,

    /// <summary>Maps a user to the <see cref="Moves.StagedNames"/> while the user's mail is being copied from another store.</summary>
    Staged,

    /// <summary>Maps a link number to the SHA-256 digest of the message's content. A message gets its row when a move or EMAILID needs the digest.</summary>
    Digests,

    /// <summary>
    /// Recent deliveries. Each delivery has two rows: one is found by user and digest, the other by time (<see cref="Repeats.RecentDeliveryKeys"/>).
    /// </summary>
    Taken,

    /// <summary>Maps a link number to the message's content, for small messages whose files are not synced yet (<see cref="Hashed.DeferredSync"/>).</summary>
    Unsynced,

    /// <summary>Maps a link number to the <see cref="Blobs.Piece"/>s of the message's content.</summary>
    Pieces,

    /// <summary>Maps a blob's number to its <see cref="Blobs.BlobRow"/>.</summary>
    Blobs,

    /// <summary>Maps the SHA-256 digest of a blob to its number.</summary>
    Instances,

    /// <summary>Maps a blob's number to its octets. Only PostgreSQL has rows in this table.</summary>
    Octets,

    /// <summary>Maps the number of a heap segment to the total size of the deleted blobs in that segment.</summary>
    Segments,

    /// <summary>Users whose Maildir is not up to date. The key of a row is the user, and the value is empty.</summary>
    Unwritten,

    /// <summary>Archived messages, indexed by user and by age, and the messages that wait to be uploaded (<see cref="Engine.Archive.ArchiveEntry"/>).</summary>
    Archive,

    /// <summary>Users' Sieve scripts, and the senders who got a vacation reply (<see cref="Filters.FilterRows"/>).</summary>
    Sieve,

    /// <summary>Maps a link number to its <see cref="ContentChecksums"/>. The engine <c>heap</c> has checksums in its records instead.</summary>
    Checksums,

    /// <summary>In a pair: the position in the store's history at which flags, names or scripts were last changed (<see cref="Copies.ChangedRows"/>).</summary>
    Changed,
}
