using System.Collections.Concurrent;

namespace MailProxy.Moves.ForeignStores;

/// <summary>What one user's move has found out about the stores, so that the next moves of the same command need not ask.</summary>
internal sealed class StoreFacts
{
    /// <summary>By the address of doveadm.</summary>
    public ConcurrentDictionary<Uri, DovecotVersion> Versions { get; } = [];

    /// <summary>The last one whose directories were listed, by the address of doveadm.</summary>
    public ConcurrentDictionary<Uri, MailRoot> Roots { get; } = [];

    /// <summary>Whether doveadm has the commands for ACLs, by its address.</summary>
    public ConcurrentDictionary<Uri, bool> HaveAcl { get; } = [];

    /// <summary>The stores of which the operator was told that they cannot report earlier expunges.</summary>
    public ConcurrentDictionary<string, bool> HideExpunges { get; } = [];

    /// <summary>The stores that are known to open the mailbox of the user whom the proxies' account names.</summary>
    public ConcurrentDictionary<string, bool> OpensUsersMailbox { get; } = [];

    /// <summary>The pairs of stores between which the POP3 ids of a user were kept.</summary>
    public ConcurrentDictionary<(string From, string To), bool> KeepsUidls { get; } = [];

    /// <summary>The users who saw only their own folders at a store when they left it.</summary>
    public ConcurrentDictionary<(string Store, string User), bool> SawOnlyOwnFolders { get; } = [];
}
