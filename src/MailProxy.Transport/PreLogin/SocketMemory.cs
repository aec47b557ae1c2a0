using MailProxy.Transport.Portable;
using Microsoft.AspNetCore.Connections.Features;

namespace MailProxy.Transport.PreLogin;

/// <summary>Asks Linux what a socket's buffers hold. With cgroup v2, they count towards a container's memory.</summary>
internal static unsafe class SocketMemory
{
    // SO_MEMINFO, and the places of SK_MEMINFO_RMEM_ALLOC and SK_MEMINFO_WMEM_QUEUED in its value (linux/sock_diag.h).
    private const int MemoryInfo = 55;
    private const int Received = 0;
    private const int Queued = 5;

    /// <summary>Returns -1 if the connection has no socket of Linux.</summary>
    public static int DescriptorOf(ConnectionContext connection) => connection switch
    {
        _ when !OperatingSystem.IsLinux() => -1,
        LinuxConnection linux => linux.Socket.Descriptor,
        MailConnection { Channel: SocketChannel channel } => channel.Descriptor,
        _ => (int?)connection.Features.Get<IConnectionSocketFeature>()?.Socket.SafeHandle.DangerousGetHandle() ?? -1,
    };

    /// <summary>Returns the bytes, or 0 if the socket is closed. Any thread may ask: a number that was reused only gives a figure that nobody needs.</summary>
    public static long Of(int descriptor)
    {
        var values = stackalloc uint[Queued + 1];
        var length = (Queued + 1) * sizeof(uint);
        if (descriptor < 0 || Libc.GetOption(descriptor, Libc.SolSocket, MemoryInfo, values, &length) != 0)
        {
            return 0;
        }

        return (long)values[Received] + values[Queued];
    }
}
