namespace MailProxy.Transport.Connections;

/// <summary>Receives octets into the caller's memory, which saves copies. The caller may also read from the connection's Input in between.</summary>
public interface IReceiveFeature
{
    /// <summary>Returns the number of octets received, or 0 if the peer has ended its sending direction. Throws the same exceptions as a read.</summary>
    /// <param name="target">
    /// With an empty target, the call waits for data, takes none and returns 0. The call may also return although no data has arrived.
    /// </param>
    ValueTask<int> ReceiveAsync(Memory<byte> target, CancellationToken cancellationToken);
}
