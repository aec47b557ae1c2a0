namespace MailProxy.Transport.Linux.Sockets;

/// <summary>Sets the options of TCP sockets. Accepted sockets inherit these options from their listener (tcp(7)), which saves system calls.</summary>
internal static class SocketOptions
{
    // An idle IMAP session may last half an hour and more. NATs and firewalls forget idle connections, usually after 5 minutes or more, so the first keep-alive
    // probe must come before that.
    private const int KeepIdleSeconds = 120;

    private const int KeepIntervalSeconds = 30;

    private const int KeepCount = 5;

    // A connection ends if sent data is not acknowledged within this time (RFC 5482). Keep-alive probes end a dead connection after about the same time.
    private const int UserTimeoutMilliseconds = 120_000;

    /// <summary>Turns Nagle's algorithm off, so that small writes are sent immediately. Errors are ignored.</summary>
    public static void NoDelay(int descriptor) => _ = Libc.TrySetOption(descriptor, Libc.IpTcp, Libc.TcpNoDelay, 1);

    public static void KeepAlive(int descriptor)
    {
        _ = Libc.TrySetOption(descriptor, Libc.SolSocket, Libc.KeepAlive, 1);
        _ = Libc.TrySetOption(descriptor, Libc.IpTcp, Libc.TcpKeepIdle, KeepIdleSeconds);
        _ = Libc.TrySetOption(descriptor, Libc.IpTcp, Libc.TcpKeepInterval, KeepIntervalSeconds);
        _ = Libc.TrySetOption(descriptor, Libc.IpTcp, Libc.TcpKeepCount, KeepCount);
        _ = Libc.TrySetOption(descriptor, Libc.IpTcp, Libc.TcpUserTimeout, UserTimeoutMilliseconds);
    }
}
