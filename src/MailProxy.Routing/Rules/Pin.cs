namespace MailProxy.Routing.Rules;

/// <summary>A pin: the route of one user, which overrides all other rules.</summary>
/// <param name="State">Says whether the user's logins go to the store or have to wait.</param>
/// <param name="Moving">The store to which the user is being moved, or null if the user is not being moved.</param>
/// <param name="Move">The id of the move, or null if the user is not being moved.</param>
public sealed record Pin(string Store, PinState State = PinState.Active, string? Moving = null, string? Move = null)
{
    /// <summary>
    /// The server to which the user is pinned. The user goes there as long as it works. Null if the user's server is chosen in the usual way.
    /// </summary>
    public string? Server { get; init; }
}
