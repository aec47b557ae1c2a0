using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using MailProxy.Store.Moves;
using MailProxy.Transport.Serving;

namespace MailProxy.Store.Pairs;

/// <summary>
/// Connects the nodes of a pair. A standby gets all mail, so it needs a certificate that <c>Access:TrustedStores</c> names. Clear text is possible only on
/// loopback, and only if the settings allow it.
/// </summary>
/// <param name="Host">This node's address, as the other node knows it.</param>
/// <param name="Tls">This node's certificate, or null if the store has none.</param>
/// <param name="ClientOptions">Returns the TLS options for connecting to other stores: this node's client certificate, and the trusted CAs.</param>
public sealed record PairNetwork(string Host, int Port, StoreAccess Access, ServerTls? Tls, Func<SslClientAuthenticationOptions> ClientOptions)
{
    /// <summary>The timeout after which a silent node counts as dead.</summary>
    internal TimeSpan Silence { get; init; } = TimeSpan.FromSeconds(3);

    /// <exception cref="ListenFailedException">The port cannot be used.</exception>
    internal Socket Listen()
    {
        var endPoint = new IPEndPoint(IPAddress.TryParse(Host, out var address) ? address : Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any, Port);
        var socket = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (endPoint.Address.Equals(IPAddress.IPv6Any))
            {
                socket.DualMode = true;
            }

            socket.Bind(endPoint);
            socket.Listen();
            return socket;
        }
        catch (SocketException error)
        {
            socket.Dispose();
            throw new ListenFailedException(endPoint, error);
        }
    }

    /// <summary>Authenticates a standby that has connected. The call blocks.</summary>
    /// <exception cref="IOException">The peer is not allowed to be a standby. The socket is closed.</exception>
    internal PairWire Admit(Socket socket) => Open(socket, tls =>
    {
        tls.AuthenticateAsServer(PullClients.ServerOptions(Tls!));
        if (!Access.IsTrustedStore(tls.RemoteCertificate as X509Certificate2))
        {
            throw new IOException("Access:TrustedStores does not name its certificate.");
        }
    });

    /// <summary>Connects to the serving node. The call blocks.</summary>
    /// <exception cref="IOException">The connection could not be made.</exception>
    internal PairWire Connect(string host, int port)
    {
        var socket = ConnectToAny(host, port);
        return Open(socket, tls =>
        {
            var options = ClientOptions();
            options.TargetHost = host;
            tls.AuthenticateAsClient(options);
        });
    }

    private Socket ConnectToAny(string host, int port)
    {
        IReadOnlyList<IPAddress> addresses;
        using var limit = new CancellationTokenSource(Silence);
        try
        {
            addresses = HostResolver.Shared.Resolve(host, limit.Token);
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException)
        {
            throw new IOException(error is SocketException ? error.Message : "The DNS does not answer.", error);
        }

        for (var next = 0; ; next++)
        {
            try
            {
                return ConnectTo(new(addresses[next], port));
            }
            catch (IOException) when (next + 1 < addresses.Count)
            {
                continue;
            }
        }
    }

    private Socket ConnectTo(IPEndPoint address)
    {
        // The socket stays in blocking mode, which saves one thread wake-up for each commit group.
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        using var limit = new CancellationTokenSource(Silence);
        try
        {
            using var abort = limit.Token.Register(socket.Dispose);
            socket.Connect(address);
            return socket;
        }
        catch (Exception error) when (PairWire.IsEnd(error))
        {
            socket.Dispose();
            throw new IOException(limit.IsCancellationRequested ? "It does not answer." : error.Message, error);
        }
    }

    private PairWire Open(Socket socket, Action<SslStream> shakeHands)
    {
        using var limit = new CancellationTokenSource(Silence);
        try
        {
            using var abort = limit.Token.Register(socket.Dispose);
            if (Tls is null)
            {
                return Access.AllowsClear(((IPEndPoint)socket.RemoteEndPoint!).Address is var peer && peer.IsIPv4MappedToIPv6 ? peer.MapToIPv4() : peer)
                    ? new(socket, null, Silence) : throw new IOException("Without TLS, a pair works only on loopback, with Access:AllowClearText.");
            }

            var tls = new SslStream(new NetworkStream(socket));
            shakeHands(tls);
            return new(socket, tls, Silence);
        }
        catch (Exception error) when (PairWire.IsEnd(error) || error is AuthenticationException or CertificateFileException)
        {
            socket.Dispose();
            throw new IOException(error.Message, error);
        }
    }
}
