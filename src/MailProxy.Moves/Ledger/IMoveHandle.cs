namespace MailProxy.Moves.Ledger;

/// <summary>The lock that lets only one command at a time work on a move. Disposing this object releases the lock, but does not change the move.</summary>
internal interface IMoveHandle : IAsyncDisposable
{
    /// <summary>The move's record, as it was last written to Consul.</summary>
    MoveRecord Move { get; }

    /// <summary>Cancelled when this command loses its lock. After that, another command can take over the move.</summary>
    CancellationToken Lost { get; }

    /// <summary>Asks Consul, and throws <see cref="MoveException"/> unless this command still has the lock.</summary>
    Task RequireLockAsync(CancellationToken cancellationToken);

    /// <summary>Writes the move's record and the user's pin (per-user route) to Consul in one transaction.</summary>
    Task WriteAsync(MoveRecord next, CancellationToken cancellationToken);

    /// <summary>Lists the running proxies that have not shown yet that they follow the routes in Consul. Call this before the user is put on hold.</summary>
    /// <param name="isLast">True if the move gives up unless the list is empty.</param>
    Task<IReadOnlyList<string>> AbsentAsync(bool isLast, CancellationToken cancellationToken);

    /// <summary>Lists the running proxies whose confirmation is still missing. Each proxy must confirm that it has put the user on hold.</summary>
    Task<IReadOnlyList<string>> UnconfirmedAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Deletes the move's record and the proxies' confirmations. If <paramref name="restore"/> is true, the user's pin (per-user route) is reset to its value
    /// from before the move.
    /// </summary>
    Task ForgetAsync(bool restore, CancellationToken cancellationToken);
}
