namespace MailProxy.Moves.Stores;

/// <summary>Reaches the stores that are no reference stores. Each member throws <see cref="MoveException"/> if a store refuses or does not answer.</summary>
internal interface IForeignStores
{
    IStoreCopies CopiesAt(MoveContext context, StoreNode store);

    /// <summary>Adds the user's items that the live mailbox lacks, at any kind of store. Returns a result for each file.</summary>
    /// <param name="owner">The name that the items have. It is the user's, or the old one of a renamed user.</param>
    Task<IReadOnlyList<MergeResult>> RestoreAsync(
        MoveContext context, string user, string owner, StoreNode live, IReadOnlyList<IAsyncEnumerable<MailItem>> files, CancellationToken stop);

    /// <param name="output">Gets what the operator must know, such as what will not be kept.</param>
    IStoreMover MoverFor(MoveContext context, MoveSettings settings, TextWriter output);

    /// <summary>Throws if the settings lack what every move from or to this store needs.</summary>
    void RequireAccess(MoveContext context, StoreNode store, bool isTarget);

    /// <summary>Returns null if the store cannot list its users. The list may have users who have moved away.</summary>
    Task<IReadOnlyList<string>?> ListUsersAsync(MoveContext context, StoreNode store, CancellationToken stop);

    /// <summary>The same list, and whether it is known to be complete.</summary>
    Task<ForeignUsers?> SurveyAsync(MoveContext context, StoreNode store, CancellationToken stop);

    /// <summary>Returns the pids of doveadm's processes that hold a connection, at the Dovecot with this address.</summary>
    Task<IReadOnlyList<int>> ListBusyProcessesAsync(MoveContext context, StoreNode store, string address, CancellationToken stop);

    /// <summary>Returns the public folders with mail that some of these users see. It logs in as each of them.</summary>
    Task<IReadOnlyList<PublicFolder>> ListPublicFoldersAsync(
        MoveContext context, StoreNode store, IReadOnlyList<string> users, CancellationToken stop);

    /// <summary>The same, but counts only messages that none of these users finds in a public folder of the store where they live.</summary>
    Task<IReadOnlyList<PublicFolder>> ListUncopiedPublicFoldersAsync(
        MoveContext context, StoreNode store, IReadOnlyList<string> users, CancellationToken stop);

    /// <summary>Returns null if the store tells no sizes.</summary>
    Task<IReadOnlyList<StoreUser>?> WeighAsync(MoveContext context, StoreNode store, IReadOnlyList<string> users, CancellationToken stop);
}
