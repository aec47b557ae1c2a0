namespace MailProxy.Moves.OldCopies;

/// <summary>Throws <see cref="MoveException"/> unless this command still has the user's lock, and the user's route is unchanged.</summary>
internal delegate Task LockCheck(CancellationToken stop);
