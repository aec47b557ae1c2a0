namespace MailProxy.Transport.Linux.Sockets;

/// <summary>Octets that wait at a socket. They are in an object of their own, because only few sockets need them, and idle sockets never do.</summary>
internal sealed class KeptOctets
{
    /// <summary>Octets that were received while no read was waiting, or that a read left over.</summary>
    public PooledOctets Early;

    /// <summary>Octets that were encrypted or passed to io_uring but not sent, because the peer's window was full.</summary>
    public PooledOctets Unsent;
}
