using System.Net;
using System.Net.Sockets;

namespace MailProxy.EndToEnd.Tests.OtherStores;

/// <summary>Passes connections on to a port. In the first one, the server's octets stop coming after 20 kB, and the connection stays open.</summary>
internal sealed class StallingRelay : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public StallingRelay(int target)
    {
        _listener.Start();
        _ = AcceptAsync(target);
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public bool HasStalled { get; private set; }

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync(int target)
    {
        for (var most = 20_000L; ; most = long.MaxValue)
        {
            _ = PassAsync(await _listener.AcceptTcpClientAsync(), target, most);
        }
    }

    private async Task PassAsync(TcpClient accepted, int target, long most)
    {
        using var client = accepted;
        using var server = new TcpClient();
        await server.ConnectAsync(IPAddress.Loopback, target);
        await Task.WhenAny(PumpAsync(client.GetStream(), server.GetStream(), long.MaxValue), PumpAsync(server.GetStream(), client.GetStream(), most));
    }

    private async Task PumpAsync(Stream from, Stream to, long most)
    {
        var buffer = new byte[4_096];
        while (await from.ReadAsync(buffer) is > 0 and var count)
        {
            HasStalled |= (most -= count) < 0;
            await to.WriteAsync(buffer.AsMemory(0, most < 0 ? 0 : count));
        }
    }
}
