using System.Net;
using System.Net.Sockets;
using MailProxy.Transport;
using MailProxy.Transport.Splice;
using Microsoft.AspNetCore.Connections;

namespace MailProxy.Benchmarks.Pump;

/// <summary>Two plain sockets that play a client and a store. Each is connected to the proxy's transport, which splices the two connections together.</summary>
internal sealed class SplicedPair : IAsyncDisposable
{
    private static readonly SpliceSettings Settings = new(TimeSpan.FromMinutes(30), TimeSpan.FromMinutes(1), TimeSpan.FromSeconds(5));

    private readonly IMailTransport _transport;
    private readonly ConnectionContext _inside;
    private readonly ConnectionContext _outside;
    private readonly Task _splicing;

    private SplicedPair(IMailTransport transport, Socket client, Socket store, ConnectionContext inside, ConnectionContext outside)
    {
        (_transport, Client, Store, _inside, _outside) = (transport, client, store, inside, outside);
        _splicing = inside.Features.Get<ISpliceFeature>()!.SpliceAsync(outside, Settings, CancellationToken.None);
    }

    public Socket Client { get; }

    public Socket Store { get; }

    public static async Task<SplicedPair> CreateAsync(string transportName)
    {
        var transport = Transports.Create(transportName);
        await using var listener = await transport.BindAsync(new IPEndPoint(IPAddress.Loopback, 0));
        // Use only synchronous calls on the benchmark's own sockets. Otherwise .NET would poll them on an extra thread, and that would be measured too.
        var client = NewSocket();
        Connect(client, listener.EndPoint);
        var inside = await listener.AcceptAsync();

        using var storeListener = NewSocket();
        storeListener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        storeListener.Listen();
        var outside = await transport.ConnectAsync(storeListener.LocalEndPoint!);
        var store = Accept(storeListener);
        store.NoDelay = true;
        return new SplicedPair(transport, client, store, inside!, outside);
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        Store.Dispose();
        await _splicing;
        await _inside.DisposeAsync();
        await _outside.DisposeAsync();
        (_transport as IDisposable)?.Dispose();
    }

    private static void Connect(Socket socket, EndPoint endPoint) => socket.Connect(endPoint);

    private static Socket Accept(Socket listener) => listener.Accept();

    private static Socket NewSocket() => new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
}
