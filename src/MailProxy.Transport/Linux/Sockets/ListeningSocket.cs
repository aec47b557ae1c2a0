namespace MailProxy.Transport.Linux.Sockets;

/// <summary>
/// Creates the listening sockets of an endpoint. Each reactor (a thread that serves connections) has its own listening socket, and all of them share the port
/// (SO_REUSEPORT).
/// </summary>
internal static unsafe class ListeningSocket
{
    // The maximum number of connections that wait to be accepted, as in Kestrel. If net.core.somaxconn is lower, the kernel uses that value.
    private const int Backlog = 4096;

    /// <summary>
    /// Opens the sockets. Throws <see cref="AddressInUseException"/> if the port is in use, and <see cref="System.Net.Sockets.SocketException"/> for other
    /// failures.
    /// </summary>
    /// <returns>The sockets, and the endpoint with its actual port.</returns>
    public static (List<SafeDescriptor> Sockets, IPEndPoint Bound) Open(IPEndPoint endPoint, int count)
    {
        var sockets = new List<SafeDescriptor>();
        try
        {
            // With SO_REUSEPORT, two processes of the same system user could share a port by mistake. So the first socket binds without SO_REUSEPORT, which
            // fails if another process has the port.
            var isForBoth = endPoint.Address.Equals(IPAddress.IPv6Any) && endPoint is not IPv6OnlyEndPoint;
            sockets.Add(Bind(endPoint, isForBoth, isShared: false));
            var bound = NameOf(sockets[0].Value)!;
            Require(Libc.TrySetOption(sockets[0].Value, Libc.SolSocket, Libc.ReusePort, 1));
            while (sockets.Count < count)
            {
                sockets.Add(Bind(bound, isForBoth, isShared: true));
            }

            foreach (var socket in sockets)
            {
                Require(Libc.Listen(socket.Value, Backlog) == 0);
            }

            return (sockets, bound);
        }
        catch
        {
            sockets.ForEach(socket => socket.Dispose());
            throw;
        }
    }

    /// <summary>
    /// Prepares a socket that another process has opened, and returns its address. Throws <see cref="IOException"/> if it is not a listening TCP socket.
    /// </summary>
    public static IPEndPoint Adopt(int descriptor)
    {
        var (isListening, length) = (0, sizeof(int));
        if (Libc.GetOption(descriptor, Libc.SolSocket, Libc.AcceptsConnections, &isListening, &length) != 0 || isListening == 0
            || NameOf(descriptor) is not { } bound)
        {
            throw new IOException(
                $"Descriptor {descriptor} from the service manager is no listening TCP socket. In the socket unit, use only ListenStream=PORT, and Accept=no.");
        }

        // Child processes must not inherit the socket.
        Require(Libc.Control(descriptor, Libc.SetDescriptorFlags, Libc.DescriptorCloseOnExec) == 0);
        Require(Libc.Control(descriptor, Libc.SetStatusFlags, Libc.NonBlocking) == 0);
        SocketOptions.NoDelay(descriptor);
        SocketOptions.KeepAlive(descriptor);

        // The socket outlives the processes that use it, so it may still have a time limit that another version has set.
        _ = Libc.TrySetOption(descriptor, Libc.IpTcp, Libc.TcpUserTimeout, 0);
        return bound;
    }

    /// <summary>Duplicates a listening socket's descriptor, once for each reactor. The socket keeps listening when the duplicates are closed.</summary>
    public static List<SafeDescriptor> Share(int descriptor, int count) =>
        [.. Enumerable.Range(0, count).Select(_ => SafeDescriptor.Of(Libc.Control(descriptor, Libc.DuplicateCloseOnExec, 0)))];

    private static SafeDescriptor Bind(IPEndPoint endPoint, bool isForBoth, bool isShared)
    {
        var family = SocketAddressCodec.FamilyOf(endPoint);
        var socket = SafeDescriptor.Of(Libc.Socket(family, Libc.Stream | Libc.NonBlocking | Libc.CloseOnExec, 0));
        try
        {
            Require(Libc.TrySetOption(socket.Value, Libc.SolSocket, Libc.ReuseAddress, 1));
            if (isShared)
            {
                Require(Libc.TrySetOption(socket.Value, Libc.SolSocket, Libc.ReusePort, 1));
            }

            if (family == Libc.FamilyV6)
            {
                // If isForBoth is true, a socket on [::] also accepts IPv4, as in the portable transport.
                Require(Libc.TrySetOption(socket.Value, Libc.IpV6, Libc.V6Only, isForBoth ? 0 : 1));
            }

            SocketOptions.NoDelay(socket.Value);
            SocketOptions.KeepAlive(socket.Value);
            var address = stackalloc byte[SocketAddressCodec.MaxLength];
            var length = SocketAddressCodec.Write(endPoint, new Span<byte>(address, SocketAddressCodec.MaxLength));
            Require(Libc.Bind(socket.Value, address, length) == 0);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static IPEndPoint? NameOf(int socket)
    {
        var address = stackalloc byte[SocketAddressCodec.MaxLength];
        var length = SocketAddressCodec.MaxLength;
        Require(Libc.SocketName(socket, address, &length) == 0);
        return SocketAddressCodec.Read(new ReadOnlySpan<byte>(address, SocketAddressCodec.MaxLength));
    }

    private static void Require(bool isDone)
    {
        if (!isDone)
        {
            var errno = Marshal.GetLastPInvokeError();
            var exception = Errno.ToException(errno);
            throw errno == Errno.AddressInUse ? new AddressInUseException(exception.Message, exception) : exception;
        }
    }
}
