namespace MailProxy.Store.Engine;

/// <summary>The reasons for which the store could not do an operation. The reason decides which error clients get.</summary>
public enum StoreFaultKind
{
    /// <summary>The disk or the database failed. Clients get the temporary error <c>451 4.3.0</c>, <c>NO [SERVERBUG]</c> or <c>NO [UNAVAILABLE]</c>.</summary>
    Failed,

    /// <summary>The disk is full. Clients get <c>452 4.3.1</c> or <c>NO [UNAVAILABLE]</c>.</summary>
    DiskFull,

    /// <summary>The request exceeds a limit of this store (size, mailboxes, keywords). Clients get <c>552 5.3.4</c> or <c>NO [LIMIT]</c>.</summary>
    Limit,

    /// <summary>The mailbox was deleted while it was open. Clients get <c>NO [NONEXISTENT]</c>.</summary>
    MailboxGone,

    /// <summary>
    /// The user is being moved and will soon be served again, here or at another store. Clients get the temporary error <c>450 4.2.1</c>, <c>NO
    /// [UNAVAILABLE]</c> or <c>-ERR [SYS/TEMP]</c>.
    /// </summary>
    UserHeld,

    /// <summary>
    /// The user has moved to another store. Clients are referred to the new store if <see cref="StoreFaultException.Referral"/> has a port for their protocol.
    /// </summary>
    UserMoved,

    /// <summary>A step of a move is not possible in the user's current state, or another move is in progress. Mail clients never get this error.</summary>
    MoveConflict,

    /// <summary>The user is over quota. Clients get <c>552 5.2.2</c> or <c>NO [OVERQUOTA]</c>.</summary>
    OverQuota,

    /// <summary>The user logs in by POP3 too often. Clients get <c>-ERR [LOGIN-DELAY]</c>.</summary>
    TooEarly,

    /// <summary>The store copies as many users from other stores as it may. Mail clients never get this error.</summary>
    TooManyPulls,

    /// <summary>The live mailbox does not continue an old copy. Mail clients never get this error.</summary>
    MailParted,
}
