namespace MailProxy.ForeignStores.Targets;

/// <summary>The new store of one run of one move from another kind of store.</summary>
internal interface ICopyTarget
{
    /// <summary>Returns a sentence if the store has mail that the move would delete, or is not where the move's record says. Changes no mail.</summary>
    Task<string?> FindObstacleAsync(MoveRecord move, CancellationToken stop);

    /// <summary>Says what will not be kept, and what the user will notice.</summary>
    Task<IReadOnlyList<string>> ForetellAsync(Mailbox source, UserScripts? scripts, CancellationToken stop);

    /// <summary>Brings the copy up to date. The last pass includes the Sieve scripts.</summary>
    Task PassAsync(bool isLast, Action<CopyProgress> progress, CancellationToken stop);

    /// <summary>Reads both stores after the last pass.</summary>
    Task<(Mailbox Source, Mailbox Copy)> ReadBothAsync(CancellationToken stop);

    /// <summary>Returns a sentence if POP3 ids of the old store are not kept.</summary>
    Task<string?> FindLostUidlsAsync(CancellationToken stop);

    Task ActivateAsync(MoveRecord move, CancellationToken stop);

    /// <summary>Gives up the copy. Returns false if the store serves the user already.</summary>
    Task<bool> DropAsync(MoveRecord move, CancellationToken stop);
}
