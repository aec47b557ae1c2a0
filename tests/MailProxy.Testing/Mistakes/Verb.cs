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
    PassMonth,
    Save,

    // Faults
    PutBack,
    EmptyDisk,
    WriteOldHome,
    DeletePin,
    SetPin,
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
}
