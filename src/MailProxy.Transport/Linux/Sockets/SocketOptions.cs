namespace MailProxy.Transport.Linux.Sockets;

/// <summary>Sets and reads the options of TCP sockets. Accepted sockets inherit them from their listener (tcp(7)), which saves system calls.</summary>
internal static unsafe class SocketOptions
{
    /// <summary>Turns Nagle's algorithm off, so that small writes are sent immediately. Errors are ignored.</summary>
    public static void NoDelay(int descriptor) => _ = Libc.TrySetOption(descriptor, Libc.IpTcp, Libc.TcpNoDelay, 1);

    public static void ResetAtClose(int descriptor)
    {
        // The fields of struct linger are l_onoff and l_linger (seconds). With 0 seconds, close() sends a reset (RST).
        var linger = stackalloc int[] { 1, 0 };
        _ = Libc.SetOption(descriptor, Libc.SolSocket, Libc.Linger, linger, 2 * sizeof(int));
    }

    public static int TakeError(int descriptor)
    {
        var (error, length) = (0, sizeof(int));
        return Libc.GetOption(descriptor, Libc.SolSocket, Libc.SocketErrorOption, &error, &length) == 0 ? error : Marshal.GetLastPInvokeError();
    }

    /// <summary>Returns true if the kernel has ended the TCP connection, as after a reset. Returns false if the system cannot tell it.</summary>
    public static bool IsOver(int descriptor)
    {
        // The state is the first octet of struct tcp_info, and the kernel copies no more than is asked for.
        var (info, length) = (0, sizeof(int));
        return Libc.GetOption(descriptor, Libc.IpTcp, Libc.TcpInfo, &info, &length) == 0 && *(byte*)&info == Libc.TcpStateClose;
    }

    /// <summary>Returns the local address, or null if the system cannot tell it.</summary>
    public static IPEndPoint? LocalEndPoint(int descriptor)
    {
        var address = stackalloc byte[SocketAddressCodec.MaxLength];
        var length = SocketAddressCodec.MaxLength;
        return Libc.SocketName(descriptor, address, &length) == 0 ? SocketAddressCodec.Read(new ReadOnlySpan<byte>(address, length)) : null;
    }

    /// <summary>Returns how many received octets wait in the kernel, or 0 if the system cannot tell it.</summary>
    public static int Unread(int descriptor)
    {
        var octets = 0;
        return Libc.DeviceControl(descriptor, Libc.UnreadOctets, &octets) == 0 ? octets : 0;
    }

    /// <summary>Returns true if octets wait in the kernel because the peer has no room for them. A reset would destroy them.</summary>
    public static bool HasUnsent(int descriptor)
    {
        var octets = 0;
        return Libc.DeviceControl(descriptor, Libc.UnsentOctets, &octets) == 0 && octets > 0;
    }

    public static void KeepAlive(int descriptor)
    {
        _ = Libc.TrySetOption(descriptor, Libc.SolSocket, Libc.KeepAlive, 1);
        _ = Libc.TrySetOption(descriptor, Libc.IpTcp, Libc.TcpKeepIdle, TcpKeepAlive.IdleSeconds);
        _ = Libc.TrySetOption(descriptor, Libc.IpTcp, Libc.TcpKeepInterval, TcpKeepAlive.IntervalSeconds);
        _ = Libc.TrySetOption(descriptor, Libc.IpTcp, Libc.TcpKeepCount, TcpKeepAlive.Probes);
    }
}
