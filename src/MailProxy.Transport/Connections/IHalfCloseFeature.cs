namespace MailProxy.Transport.Connections;

/// <summary>
/// A connection with this feature cancels <c>ConnectionClosed</c> as soon as the peer has finished sending. The peer may still be reading at that time (a
/// half-close).
/// </summary>
public interface IHalfCloseFeature
{
    /// <summary>
    /// True if the peer has finished sending and the connection is not broken. The peer might still be reading, or might have closed the connection completely.
    /// The caller can find out only by sending something.
    /// </summary>
    bool MayListen { get; }
}
