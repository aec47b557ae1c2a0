using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace MailProxy.Testing;

/// <summary>
/// Reserves a port for a server that cannot choose a free port itself, or that must restart on the same port. A socket is bound to the port but never listens.
/// The system therefore gives the port to no other listener or outgoing connection. A server can still listen there, stop and restart, because all servers set
/// SO_REUSEADDR. While no server listens, connections are refused.
/// </summary>
public sealed class HeldPort : IDisposable
{
    // Linux: SOL_SOCKET, SO_REUSEADDR.
    private const int SocketLevel = 1;
    private const int ReuseAddress = 2;

    private static readonly ConcurrentBag<HeldPort> Taken = [];

    // The protocol is Unspecified on purpose. For ProtocolType.Tcp, .NET sets SO_REUSEADDR before it binds the socket. Two processes could then reserve the
    // same port without noticing.
    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Unspecified);

    /// <summary>Reserves a port on every IPv4 address.</summary>
    /// <param name="port">The port, or 0 for any free port.</param>
    /// <exception cref="SocketException">The port is in use, or was in use very recently.</exception>
    public HeldPort(int port = 0)
    {
        try
        {
            _socket.Bind(new IPEndPoint(IPAddress.Any, port));

            // Set SO_REUSEADDR after the bind, so that servers with this option may listen. BSD and macOS need the option only on the server's socket, because
            // that socket is bound to a different address.
            if (OperatingSystem.IsLinux())
            {
                _socket.SetRawSocketOption(SocketLevel, ReuseAddress, BitConverter.GetBytes(1));
            }
        }
        catch
        {
            _socket.Dispose();
            throw;
        }
    }

    public int Port => ((IPEndPoint)_socket.LocalEndPoint!).Port;

    /// <summary>Reserves a port until this process ends, so that late clients of a stopped server cannot reach another server.</summary>
    public static int Take()
    {
        var held = new HeldPort();
        Taken.Add(held);
        return held.Port;
    }

    /// <summary>Reserves all these ports until this process ends. If any port is in use, reserves none and returns false.</summary>
    public static bool TryTake(IEnumerable<int> ports)
    {
        var held = new List<HeldPort>();
        try
        {
            foreach (var port in ports)
            {
                held.Add(new HeldPort(port));
            }
        }
        catch (SocketException)
        {
            held.ForEach(one => one.Dispose());
            return false;
        }

        held.ForEach(Taken.Add);
        return true;
    }

    public void Dispose() => _socket.Dispose();
}
