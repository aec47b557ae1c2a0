using MailProxy.Moves.OldCopies;

namespace MailProxy.Moves.Stores;

/// <summary>Reaches the stores that are no reference stores. Each member throws <see cref="MoveException"/> if a store refuses or does not answer.</summary>
internal interface IForeignStores
{
    IForeignCopies Copies { get; }

    /// <param name="output">Gets what the operator must know, such as what will not be kept.</param>
    IStoreMover MoverFor(MoveContext context, MoveSettings settings, TextWriter output);

    /// <summary>Throws if the settings lack what every move from or to this store needs.</summary>
    void RequireAccess(MoveContext context, StoreNode store, bool isTarget);

    /// <summary>Returns null if the store cannot list its users. The list may have users who have moved away.</summary>
    Task<IReadOnlyList<string>?> ListUsersAsync(MoveContext context, StoreNode store, CancellationToken stop);

    /// <summary>The same list, and whether it is known to be complete.</summary>
    Task<ForeignUsers?> SurveyAsync(MoveContext context, StoreNode store, CancellationToken stop);

    /// <summary>Returns null if the store tells no sizes.</summary>
    Task<IReadOnlyList<StoreUser>?> WeighAsync(MoveContext context, StoreNode store, IReadOnlyList<string> users, CancellationToken stop);
}
