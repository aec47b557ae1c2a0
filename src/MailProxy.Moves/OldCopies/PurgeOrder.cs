namespace MailProxy.Moves.OldCopies;

/// <summary>A user's mail at two stores. Each store is given at the user's server.</summary>
/// <param name="User">The canonical name.</param>
/// <param name="Old">The store that does not serve the user.</param>
/// <param name="Live">The store to which the routes lead.</param>
internal sealed record UserCopies(string User, StoreNode Old, StoreNode Live);

/// <summary>Throws <see cref="MoveException"/> unless this command still has the user's lock, and the user's route is unchanged.</summary>
internal delegate Task LockCheck(CancellationToken stop);

/// <param name="RequireLock">Is called before each batch of deletions.</param>
/// <param name="Notes">Gets the progress of long work, and each file as soon as it is set aside.</param>
internal sealed record PurgeOrder(UserCopies Copies, bool IsDryRun, LockCheck RequireLock, TextWriter Notes);

/// <summary>What a store keeps of a user whom it does not serve.</summary>
/// <param name="Since">When the user left, or null if that is not recorded.</param>
internal sealed record OldCopyFacts(DateTimeOffset? Since, long Messages, long Octets);

/// <summary>What a purge has done, or would do.</summary>
/// <param name="Messages">The deleted messages, including those that were set aside or brought over first.</param>
/// <param name="Brought">The late messages that were appended at the live store.</param>
/// <param name="SetAside">The number of messages and scripts that were set aside.</param>
/// <param name="Left">A sentence for each thing that stays in the old copy.</param>
internal sealed record PurgeResult(
    long Messages, long Octets, long Brought, long SetAside, IReadOnlyList<SetAsideFile> Files, IReadOnlyList<string> Left);

/// <param name="Added">The messages and scripts that the live mailbox has got.</param>
/// <param name="Present">Those that it had already.</param>
/// <param name="Problems">A sentence for each thing that was not added.</param>
internal sealed record MergeResult(long Added, long Present, IReadOnlyList<string> Problems);
