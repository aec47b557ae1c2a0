namespace MailProxy.Moves.ForeignStores.Targets;

/// <summary>The new store of one run of one move from another kind of store.</summary>
internal interface ICopyTarget
{
    /// <summary>The scripts that the last pass has copied, octet for octet.</summary>
    IReadOnlyList<Script> CopiedScripts { get; }

    /// <summary>False if this process cannot write scripts there.</summary>
    bool TakesScripts { get; }

    /// <summary>False if only POP3 could tell that the ids are kept, and the store has no such port.</summary>
    bool ProvesUidls { get; }

    /// <inheritdoc cref="IStoreMover.IsCaughtUp"/>
    bool IsCaughtUp { get; }

    /// <summary>Returns a sentence if the store has mail that the move would delete, or is not where the move's record says. Changes no mail.</summary>
    Task<string?> FindObstacleAsync(MoveRecord move, CancellationToken stop);

    Task<FolderPlan> PlanAsync(Mailbox source, CancellationToken stop);

    /// <summary>Tries the connections and plugins that the copy needs. Changes no mail.</summary>
    /// <param name="isShared">True if others have rights on one of the folders.</param>
    Task TryPathAsync(Mailbox source, bool isShared, CancellationToken stop);

    /// <summary>Says what this store will not keep. Throws if the move would fail.</summary>
    Task<IReadOnlyList<MoveNote>> ForetellAsync(FolderPlan plan, Scripts? scripts, CancellationToken stop);

    /// <summary>Returns the setting without which POP3 ids of this format change, or null.</summary>
    Task<string?> SettingForUidlsAsync(string? format, CancellationToken stop);

    /// <summary>Brings the copy up to date. The last pass includes the Sieve scripts.</summary>
    Task PassAsync(bool isLast, Action<CopyProgress> progress, CancellationToken stop);

    /// <summary>Compares both stores after the last pass.</summary>
    Task<LastLook> CompareAsync(CancellationToken stop);

    /// <summary>Returns a sentence if POP3 ids of the old store are not kept.</summary>
    /// <param name="isLast">True while the user is on hold, when POP3 must also show the same messages.</param>
    Task<string?> FindLostUidlsAsync(bool isLast, CancellationToken stop);

    /// <summary>Returns true if the next pass may bring the lost POP3 ids.</summary>
    Task<bool> TryRepairUidlsAsync(CancellationToken stop);

    Task<bool> TakesAnnotationsAsync(CancellationToken stop);

    Task ActivateAsync(MoveRecord move, CancellationToken stop);

    /// <summary>Gives up the copy. Returns false if the store serves the user already.</summary>
    Task<bool> DropAsync(MoveRecord move, CancellationToken stop);
}

/// <param name="Mail">The messages of <paramref name="Source"/>. Without a difference, each has a GUID or a digest.</param>
/// <param name="Difference">A sentence without a full stop, or null.</param>
internal sealed record LastLook(Mailbox Source, List<Mail> Mail, string? Difference);
