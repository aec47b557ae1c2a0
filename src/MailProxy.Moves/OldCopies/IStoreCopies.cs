namespace MailProxy.Moves.OldCopies;

/// <summary>
/// The users' mail at one store, live or old. <see cref="MoveContext.CopiesAt"/> chooses the class for the store's kind.
/// Users are given by their canonical names. Each member throws <see cref="MoveException"/>.
/// </summary>
internal interface IStoreCopies
{
    /// <summary>Returns what the store has of each user, in their order. A failure becomes a <see cref="StoreMail.Doubt"/>.</summary>
    Task<IReadOnlyList<StoreMail>> LookAsync(IReadOnlyList<Look> looks, CancellationToken stop);

    /// <summary>Says whether the store has live mail of a user who may be in the middle of a move.</summary>
    Task<StoreHolding> DescribeAsync(string user, CancellationToken stop);

    /// <summary>Returns the users who have an old copy, or null if only a look into each mailbox can tell.</summary>
    Task<IReadOnlyList<string>?> ListAsync(CancellationToken stop);

    /// <summary>Returns null if the store has nothing to purge.</summary>
    Task<OldCopyFacts?> FindAsync(string user, CancellationToken stop);

    /// <summary>True if the user has scripts here that <see cref="FindAsync"/> may not count.</summary>
    Task<bool> HasScriptsAsync(string user, CancellationToken stop);

    /// <summary>Throws if the store refuses the user's logins.</summary>
    Task RequireServesAsync(string user, CancellationToken stop);

    /// <summary>Reads the contents in a new session. Throws if the mailbox is an old copy.</summary>
    /// <param name="sizes">If not null, only messages of these sizes need to be read.</param>
    Task<LiveMail> ReadLiveAsync(string user, IReadOnlySet<long>? sizes, CancellationToken stop);

    /// <summary>Deletes the old copy.</summary>
    Task<PurgeResult> PurgeAsync(PurgeOrder order, CancellationToken stop);

    /// <summary>Makes the store free the files of the user's deleted mail. Returns false if it may do so only later.</summary>
    Task<bool> TryFreeAsync(ReleaseOrder order, CancellationToken stop);

    /// <summary>
    /// Adds this store's mail to the live mailbox, and leaves it as an old copy. Returns null if it is one already, to
    /// which no mail can have come.
    /// </summary>
    /// <param name="all">False to leave out what a move has copied and the user has most likely deleted since.</param>
    /// <param name="requireRoute">Throws if the user's route has changed.</param>
    Task<MergeResult?> MergeAsync(UserCopies copies, bool all, LockCheck requireRoute, TextWriter notes, CancellationToken stop);

    /// <summary>Makes an old or a staged copy the mailbox that the store serves.</summary>
    /// <param name="found">What a look has just found here.</param>
    Task ServeAsync(string user, StoreMail found, LockCheck requireLock, CommandReport report, CancellationToken stop);

    /// <summary>Sets aside and deletes all that the store has of a user, whom the directory need not know.</summary>
    Task<PurgeResult> EraseAsync(string user, LockCheck requireLock, TextWriter notes, CancellationToken stop);
}
