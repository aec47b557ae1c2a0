namespace MailProxy.Proxy.Login.Connect;

/// <summary>Tells this node's own failures to connect from those of a store.</summary>
internal static class LocalTrouble
{
    /// <summary>True if this node lacks descriptors, memory, ports or the permission.</summary>
    public static bool Caused(Exception failure) => failure is OutOfMemoryException or SocketException
    {
        SocketErrorCode: SocketError.TooManyOpenSockets or SocketError.NoBufferSpaceAvailable or SocketError.AddressNotAvailable
            or SocketError.AccessDenied,
    };
}
