namespace MailProxy.Moves.Bulk;

/// <summary>A user whose mail is at a store.</summary>
/// <param name="User">The user's canonical name.</param>
/// <param name="Store">The store that has the user's mail.</param>
/// <param name="Decision">The store to which the proxies send the user, and the reason.</param>
/// <param name="Home">The store that the directory names for the user, or null if the directory names no store.</param>
/// <param name="Problem">The reason why the user cannot be moved, or null if the user can be moved.</param>
internal sealed record Resident(string User, string Store, RouteDecision Decision, string? Home, string? Problem)
{
    /// <summary>The number of the user's messages, or 0 if the store did not report it.</summary>
    public long Messages { get; init; }

    /// <summary>The size of the user's mail, or 0 if the store did not report it.</summary>
    public long Octets { get; init; }

    /// <summary>True if the directory has a user with exactly this name.</summary>
    public bool IsKnown { get; init; }

    public bool IsRoutedHere => Decision.StoreId == Store;

    /// <summary>True if neither a pin nor a home decides, so that a domain's key or a slot can change the user's store.</summary>
    public bool FollowsMany => Decision.Reason is not (RouteReason.Pin or RouteReason.DirectoryHome);

    public Relocation MoveTo(string store, bool isBySlot) =>
        new(User, Store, store) { Messages = Messages, Octets = Octets, IsBySlot = isBySlot, HasHome = Home is not null };

    /// <summary>
    /// If the user's slot (group of users) gets a new store, returns the move that takes the user there. Returns null in three cases: the slot does not move,
    /// the user is not routed by the slot, or the user cannot be moved.
    /// </summary>
    /// <param name="targets">The new store of each slot that moves.</param>
    public Relocation? MoveWithSlot(IReadOnlyDictionary<int, string> targets, int slotCount) =>
        this is { Problem: null, Decision.Reason: RouteReason.Slot } && targets.TryGetValue(SlotHash.SlotOf(User, slotCount), out var to) && to != Store
            ? MoveTo(to, isBySlot: true)
            : null;
}
