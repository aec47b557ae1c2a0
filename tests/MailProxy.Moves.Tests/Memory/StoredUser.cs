using MailProxy.Moves.ForeignStores;

namespace MailProxy.Moves.Tests.Memory;

/// <summary>All that a store keeps of one user. Folders have their names in Unicode, with a slash between levels.</summary>
internal sealed record StoredUser
{
    public static StoredUser None { get; } = new();

    public ImmutableSortedDictionary<string, StoredFolder> Folders { get; init; } =
        ImmutableSortedDictionary.Create<string, StoredFolder>(StringComparer.Ordinal);

    public ImmutableSortedSet<string> Subscriptions { get; init; } = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    public UserScripts Scripts { get; init; } = UserScripts.None;

    /// <summary>The ids in Dovecot's log of deleted folders.</summary>
    public ImmutableHashSet<ulong> DeletedFolders { get; init; } = [];

    // Only a reference store has the rest.
    public KeptUidls? Uidls { get; init; }

    public StoredFence? Fence { get; init; }

    public StoredStage? Stage { get; init; }

    public string? Activated { get; init; }

    public ImmutableList<StoredFile> SetAside { get; init; } = [];
}

internal sealed record StoredFile(SetAsideFile File, byte[] Tar);

internal sealed record StoredFence(
    string Move, string Hold, FenceTarget To, bool IsPurged = false, DateTimeOffset? Time = null, bool HasGaps = false,
    InboxCounters? MergedInto = null);

/// <param name="Folders">By their numbers at the source.</param>
/// <param name="Head">The names at the end of the last pass.</param>
/// <param name="Source">The store from which the copy is pulled.</param>
internal sealed record StoredStage(
    string Move, string From, ImmutableDictionary<ulong, StoredFolder> Folders, string? Hold = null, ExportHead? Head = null,
    string? Source = null, string? Run = null, string? SourceActivated = null, bool HasGaps = false, DateTimeOffset Touched = default)
{
    /// <summary>What was in the way of the running pass.</summary>
    public ImmutableList<(ulong Number, StoredFolder Folder)> Displaced { get; init; } = [];
}
