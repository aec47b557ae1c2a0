namespace MailProxy.Moves.Stores;

/// <summary>
/// The requests that a move sends to the old and the new store. Each request may be sent more than once, for example when a move is resumed after a crash. If a
/// store refuses a request, a <see cref="MoveException"/> tells the operator what to do.
/// </summary>
internal interface IStoreMover
{
    /// <summary>True if little mail has come during the latest pass, however long that took.</summary>
    bool IsCaughtUp => false;

    /// <summary>Is called once the command has the move's lock. A mover that deletes mail checks the lock before each deletion.</summary>
    void UseLock(LockCheck requireLock)
    {
    }

    /// <summary>Checks that both stores answer and that the user can be moved. Changes nothing.</summary>
    Task CheckAsync(MoveRecord move, CancellationToken cancellationToken);

    /// <summary>The same for a dry run. Returns what the move would copy, and what it would not keep.</summary>
    async Task<MovePreview> PreviewAsync(MoveRecord move, CancellationToken cancellationToken)
    {
        await CheckAsync(move, cancellationToken);
        return new(move.User, move.From, move.To, null, null, []);
    }

    /// <summary>Returns why the stores do not fit the move's recorded step, or null.</summary>
    Task<string?> FindDoubtAsync(MoveRecord move, CancellationToken cancellationToken) => Task.FromResult<string?>(null);

    /// <summary>Makes the new store copy the mail that it does not have yet. During the last copy, the old store must not serve the user.</summary>
    Task CopyAsync(MoveRecord move, bool isLast, Action<CopyProgress> progress, CancellationToken cancellationToken);

    /// <summary>Makes the old store refuse the user until the lease ends. When this method returns, the old store has ended the user's sessions.</summary>
    Task HoldSourceAsync(MoveRecord move, TimeSpan lease, CancellationToken cancellationToken);

    /// <summary>Ends the refusal that <see cref="HoldSourceAsync"/> began. Does not end a refusal that <see cref="FenceSourceAsync"/> began.</summary>
    Task ReleaseSourceAsync(MoveRecord move, CancellationToken cancellationToken);

    /// <summary>Makes the old store refuse the user permanently. This is called a fence. Each refusal names the new store.</summary>
    Task FenceSourceAsync(MoveRecord move, CancellationToken cancellationToken);

    /// <summary>Ends the refusal that <see cref="FenceSourceAsync"/> began. Does nothing if another move began the refusal.</summary>
    Task UnfenceAsync(MoveRecord move, CancellationToken cancellationToken);

    /// <summary>Makes the copy at the new store the user's live mailbox.</summary>
    Task ActivateAsync(MoveRecord move, CancellationToken cancellationToken);

    /// <summary>Deletes the copy at the new store, so that the new store can never serve it. Returns false if the new store serves the user already.</summary>
    Task<bool> DropCopyAsync(MoveRecord move, CancellationToken cancellationToken);

    /// <summary>Brings over what reached an old store without a fence after the last copy. Returns a text for the operator, or null.</summary>
    Task<string?> TakeLateMailAsync(MoveRecord move, CancellationToken cancellationToken) => Task.FromResult<string?>(null);
}
