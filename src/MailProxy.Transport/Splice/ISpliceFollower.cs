namespace MailProxy.Transport.Splice;

/// <summary>
/// Reads the octets that pass between two joined connections (a splice). Finds the places between two commands or messages where the splice may stop. Calls
/// never overlap, but may come from different threads. The follower sees the client's octets before they are sent to the store.
/// </summary>
public interface ISpliceFollower
{
    SpliceStand Stand { get; }

    /// <summary>Asks the follower to stop the conversation after the current command. No new command is passed on after that.</summary>
    void End();

    /// <summary>
    /// Reads the next octets of one direction, and returns how many of them to pass on. Until <see cref="End"/> is called, all octets are passed on. After
    /// that, the result may be smaller, and the remaining octets are dropped. An <see cref="ISpliceGuard"/> may keep octets at any time.
    /// </summary>
    int Follow(bool isFromClient, ReadOnlySpan<byte> octets);

    /// <summary>
    /// Returns how many of the next octets the follower does not need to see. Report such octets with <see cref="Pass"/>, not with <see cref="Follow"/>.
    /// </summary>
    long Unseen(bool isFromClient);

    /// <summary>
    /// If the follower needs to see only the last few of the octets that have arrived, returns their number. Otherwise returns 0. Report the octets before them
    /// with <see cref="Pass"/>.
    /// </summary>
    int Tail(bool isFromClient) => 0;

    /// <summary>Reports octets that were passed on without <see cref="Follow"/>.</summary>
    void Pass(bool isFromClient, long octets);
}
