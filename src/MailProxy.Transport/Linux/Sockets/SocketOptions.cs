namespace MailProxy.Transport.Linux.Sockets;

/// <summary>Sets the options of TCP sockets. Accepted sockets inherit these options from their listener (tcp(7)), which saves system calls.</summary>
internal static class SocketOptions
{
    /// <summary>Turns Nagle's algorithm off, so that small writes are sent immediately. Errors are ignored.</summary>
    public static void NoDelay(int descriptor) => _ = Libc.TrySetOption(descriptor, Libc.IpTcp, Libc.TcpNoDelay, 1);

    public static void KeepAlive(int descriptor)
    {
        _ = Libc.TrySetOption(descriptor, Libc.SolSocket, Libc.KeepAlive, 1);
        _ = Libc.TrySetOption(descriptor, Libc.IpTcp, Libc.TcpKeepIdle, TcpKeepAlive.IdleSeconds);
        _ = Libc.TrySetOption(descriptor, Libc.IpTcp, Libc.TcpKeepInterval, TcpKeepAlive.IntervalSeconds);
        _ = Libc.TrySetOption(descriptor, Libc.IpTcp, Libc.TcpKeepCount, TcpKeepAlive.Probes);
    }
}
