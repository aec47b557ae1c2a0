using System.Net.Sockets;
using System.Text;
using MailProxy.EndToEnd.Tests.HaProxy;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Migration;

/// <summary>The clients' port, served by HAProxy as in docs/from-director.md. It forwards first to the old proxy, and then to the new one.</summary>
internal sealed class MovingPort : IAsyncDisposable
{
    private readonly HaProxyProcess _haproxy;
    private readonly string _socket;

    private MovingPort(HaProxyProcess haproxy, string socket, int port) => (_haproxy, _socket, Port) = (haproxy, socket, port);

    public int Port { get; }

    public static async Task<MovingPort> StartAsync(TempDirectory folder, int oldPort, int newPort)
    {
        var (port, socket) = (HeldPort.Take(), folder.File("haproxy.sock"));

        // The server "hold" makes logins wait. Nothing listens on its port 1, so HAProxy retries each connection every second.
        var haproxy = await HaProxyProcess.StartAsync(folder, $"""
            global
                stats socket {socket} mode 600 level admin
            listen mail
                bind 127.0.0.1:{port}
                retries 60
                option redispatch 1
                server old 127.0.0.1:{oldPort}
                server hold 127.0.0.1:1 disabled
                server new 127.0.0.1:{newPort} disabled
            """);
        return new MovingPort(haproxy, socket, port);
    }

    /// <summary>Makes new logins wait. Returns when the old proxy has at most <paramref name="sessions"/> sessions left.</summary>
    public async Task HoldAsync(int sessions)
    {
        await SayAsync("set server mail/hold state ready");
        await SayAsync("set server mail/old state drain");
        while (await SessionsAsync("old") > sessions)
        {
            // Wait for the logins that have already begun to finish.
        }
    }

    /// <summary>Sends new and waiting logins to the new proxy. Sessions at the old proxy continue.</summary>
    public async Task MoveAsync()
    {
        await SayAsync("set server mail/new state ready");
        await SayAsync("set server mail/hold state maint");
        await SayAsync("set server mail/old state drain");
    }

    public ValueTask DisposeAsync() => _haproxy.DisposeAsync();

    private async Task<int> SessionsAsync(string server)
    {
        // The first columns are pxname, svname, qcur, qmax and scur.
        var line = (await SayAsync("show stat")).Split('\n').Single(line => line.StartsWith($"mail,{server},", StringComparison.Ordinal));
        return int.Parse(line.Split(',')[4], System.Globalization.CultureInfo.InvariantCulture);
    }

    private async Task<string> SayAsync(string command)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(_socket));
        await using var stream = new NetworkStream(socket);
        await stream.WriteAsync(Encoding.ASCII.GetBytes(command + "\n"));
        using var reader = new StreamReader(stream, Encoding.ASCII);
        return await reader.ReadToEndAsync();
    }
}
