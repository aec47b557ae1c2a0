using MailProxy.Moves.Locating;

namespace MailProxy.Moves.OldCopies;

/// <summary>Reads, adds and deletes a user's mail by IMAP and ManageSieve. Each member throws <see cref="MoveException"/>.</summary>
internal interface IForeignCopies
{
    /// <summary>Returns null if a store that is no reference store has nothing to purge.</summary>
    Task<OldCopyFacts?> FindAsync(MoveContext context, string user, StoreNode store, CancellationToken stop);

    /// <summary>Reads every message at a store that is no reference store. Throws if that mailbox is marked as an old copy.</summary>
    Task<LiveMail> ReadLiveAsync(MoveContext context, string user, StoreNode live, CancellationToken stop);

    /// <summary>Deletes an old copy at a store that is no reference store.</summary>
    Task<PurgeResult> PurgeAsync(MoveContext context, PurgeOrder order, CancellationToken stop);

    /// <summary>Adds what the live mailbox lacks, from a store that is no reference store, and leaves that as an old copy.</summary>
    /// <param name="all">False to leave out what a move has copied and the user has most likely deleted since.</param>
    /// <param name="requireRoute">Throws if the user's route has changed.</param>
    Task<MergeResult> MergeAsync(MoveContext context, UserCopies copies, bool all, LockCheck requireRoute, TextWriter notes, CancellationToken stop);

    /// <summary>Returns what the store has of each user, in their order. A failure becomes a <see cref="StoreMail.Doubt"/>.</summary>
    Task<IReadOnlyList<StoreMail>> LookAsync(MoveContext context, StoreNode store, IReadOnlyList<Look> looks, CancellationToken stop);

    /// <summary>Makes an old copy a live mailbox again.</summary>
    Task UnmarkAsync(MoveContext context, string user, StoreNode store, CancellationToken stop);

    /// <summary>Sets aside and deletes all that the store has of a user, whom the directory need not know.</summary>
    Task<PurgeResult> EraseAsync(MoveContext context, string user, StoreNode store, LockCheck requireLock, TextWriter notes, CancellationToken stop);

    /// <summary>Adds the user's items that the live mailbox lacks, at any kind of store. Returns a result for each file.</summary>
    Task<IReadOnlyList<MergeResult>> RestoreAsync(
        MoveContext context, string user, StoreNode live, IReadOnlyList<IAsyncEnumerable<MailItem>> files, CancellationToken stop);
}
