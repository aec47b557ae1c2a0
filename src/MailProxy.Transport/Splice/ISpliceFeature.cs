namespace MailProxy.Transport.Splice;

/// <summary>
/// A feature of a client's connection. It joins this connection with a connection to a store; the joined pair is called a splice. During the splice, octets
/// move both ways until both directions have ended. Both connections must have the same transport. Octets that were received but not consumed are sent first. A
/// slow receiver slows down the sender.
/// If one direction ends, its receiver sees the end (a half-close), and the other direction may go on for <see cref="SpliceSettings.HalfCloseLimit"/>. When
/// both directions have ended cleanly, both connections are closed.
/// </summary>
public interface ISpliceFeature
{
    /// <summary>Starts the splice. After the start, the connections' pipes cannot be used. The owner is always told when the splice has ended.</summary>
    /// <param name="follower">
    /// Finds the boundaries between commands. Each splice needs its own follower. If the follower is null, the octets are not examined, and there are no
    /// boundaries.
    /// </param>
    ISplice Start(ConnectionContext store, SpliceSettings settings, ISpliceOwner owner, ISpliceFollower? follower = null);
}
