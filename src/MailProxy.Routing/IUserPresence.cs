namespace MailProxy.Routing;

/// <summary>
/// Tells whether a user is active on this proxy. A user is active in three cases: a session is connected to a store, a login is in progress, or a message is on
/// its way to the user's store.
/// </summary>
public interface IUserPresence
{
    /// <summary>
    /// True if the user is active on this proxy. While the user is on hold for a move, no new activity can begin, so a result of false stays false.
    /// </summary>
    bool IsPresent(string user);

    /// <summary>Raised with the user's name when <see cref="IsPresent"/> becomes false. Handlers must not block.</summary>
    event Action<string>? Left;
}
