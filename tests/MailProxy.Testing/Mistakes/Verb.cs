namespace MailProxy.Testing.Mistakes;

/// <summary><see cref="Step"/> relies on the order of the groups.</summary>
public enum Verb
{
    // Commands
    Move,
    MoveBack,
    Drain,
    PurgeUser,
    PurgeStore,
    PrunePins,
    Merge,
    RestoreSetAside,
    Resume,
    Abort,

    // Everyday life
    Deliver,
    File,
    Read,
    Expunge,
    FetchByPop3,
    WriteScript,
    Archive, // Moves all mail of the INBOX to another folder.
    FileHidden,
    PassMonth,
    PassYear,
    Replicate,
    Save,

    // Faults
    PutBack,
    EmptyDisk,
    WriteOldHome,
    DeletePin,
    SetPin,

    // Faults of real servers
    RemoveFile,
    CutFile,
    LoseKey,
    LosePlugin,
    CopyHome,
    FailOver,
    ReturnServer,
    Wake,
}

public enum Mishap
{
    None,
    Meanwhile,
    KilledAndResumed,

    // Faults
    Killed,
    KilledAndUndone,
    TypedTwice,
    Beside,
    Stalled, // A connection stalls, and the operator kills the command.
}

/// <summary>What a connection leads to.</summary>
public enum Service
{
    Dsync,
    Doveadm,
    Imap,
    Sieve,
    Consul,
}
