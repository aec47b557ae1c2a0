namespace MailProxy.Transport.Connections;

/// <summary>
/// Receives octets into the caller's memory, which saves copies. Between two such receives, the caller may also read from the connection's Input.
/// </summary>
public interface IReceiveFeature
{
    /// <summary>Returns the number of octets received, or 0 if the peer has ended its sending direction. Throws the same exceptions as a read.</summary>
    /// <param name="target">
    /// With an empty target, the call waits for data without reading it, and returns 0. The wait can end early, so there may still be no data.
    /// </param>
    ValueTask<int> ReceiveAsync(Memory<byte> target, CancellationToken cancellationToken);
}
