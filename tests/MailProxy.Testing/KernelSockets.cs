using System.Buffers.Binary;
using System.Globalization;
using System.Runtime.InteropServices;

namespace MailProxy.Testing;

/// <summary>Asks Linux for the timers of this process's TCP sockets (tcp(7)).</summary>
public static class KernelSockets
{
    public const int Tcp = 6;
    public const int UserTimeout = 18;

    /// <summary>The timers that docs/operations.md describes.</summary>
    public const string KeptAlive = "keep-alive 1: after 120 s, 8 probes every 15 s; user timeout 0";

    /// <summary>Returns the timers of each connected socket that has this port at either end.</summary>
    public static List<string> TimersAt(int port) =>
    [
        .. Directory.GetFileSystemEntries("/proc/self/fd").Select(path => int.Parse(Path.GetFileName(path), CultureInfo.InvariantCulture))
            .Where(socket => PortOf(socket, PeerName) is { } peer && (peer == port || PortOf(socket, OwnName) == port)).Select(TimersOf),
    ];

    public static string TimersOf(int socket) =>
        $"keep-alive {Option(socket, 1, 9)}: after {Option(socket, Tcp, 4)} s, {Option(socket, Tcp, 6)} probes every {Option(socket, Tcp, 5)} s; "
        + $"user timeout {Option(socket, Tcp, UserTimeout)}";

    private static int Option(int socket, int level, int name)
    {
        var length = sizeof(int);
        return GetOption(socket, level, name, out var value, ref length) == 0 ? value : -1;
    }

    private static int? PortOf(int socket, NameCall ask)
    {
        var (address, length) = (new byte[128], 128);
        return ask(socket, address, ref length) == 0 && BitConverter.ToUInt16(address) is 2 or 10
            ? BinaryPrimitives.ReadUInt16BigEndian(address.AsSpan(2)) : null;
    }

    private delegate int NameCall(int socket, byte[] address, ref int length);

    [DllImport("libc", EntryPoint = "getsockopt")]
    private static extern int GetOption(int socket, int level, int name, out int value, ref int length);

    [DllImport("libc", EntryPoint = "getsockname")]
    private static extern int OwnName(int socket, [Out] byte[] address, ref int length);

    [DllImport("libc", EntryPoint = "getpeername")]
    private static extern int PeerName(int socket, [Out] byte[] address, ref int length);
}
