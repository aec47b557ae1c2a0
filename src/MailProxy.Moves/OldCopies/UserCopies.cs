namespace MailProxy.Moves.OldCopies;

/// <summary>A user's mail at two stores. Each store is given at the user's server.</summary>
/// <param name="User">The canonical name.</param>
/// <param name="Old">The store that does not serve the user.</param>
/// <param name="Live">The store to which the routes lead.</param>
internal sealed record UserCopies(string User, StoreNode Old, StoreNode Live)
{
    /// <summary>For a merge: the name that a renamed user has at <see cref="Old"/>, which may then be the live store too.</summary>
    public string? OldName { get; init; }
}
