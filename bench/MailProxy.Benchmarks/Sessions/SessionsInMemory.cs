using System.Net;
using System.Text;
using MailProxy.Configuration;
using MailProxy.Hosting;
using MailProxy.Logging;
using MailProxy.Nodes.Configuration;
using MailProxy.Nodes.Reloading;
using Microsoft.AspNetCore.Connections;

namespace MailProxy.Benchmarks.Sessions;

/// <summary>
/// A whole proxy for bench/growth, with more IMAP sessions than the limit of open files allows. Its clients and its store at port 1143 are in memory. The admin
/// API, Consul, Redis and the directory use sockets. Prints "ready" when all sessions are open, and serves until the process is killed.
/// </summary>
internal static class SessionsInMemory
{
    public static async Task<int> RunAsync(string file, int count)
    {
        var transport = new IpMemoryTransport();
        await using var store = await transport.BindAsync(new IPEndPoint(IPAddress.Loopback, 1143));
        var serving = ServeAsync(store);
        var config = ConfigurationLoader.Load<ProxyConfig>(file, []);
        var source = new ConfigSource<ProxyConfig>(file, () => config);
        await using var node = await ProxyHost.StartAsync(
            config, source, LoggingSetup.Create(config.Log), ownsLoggers: false, TimeProvider.System, transport, CancellationToken.None);
        var clients = new ConnectionContext[count];
        await Parallel.ForAsync(0, count, new ParallelOptions { MaxDegreeOfParallelism = 20 }, async (number, stop) =>
        {
            var client = clients[number] = await transport.ConnectAsync(config.Listeners[0].EndPoint, stop);
            await ReadAsync(client);
            await WriteAsync(client, $"a LOGIN user{number}@example.org secret");
            Expect.That((await ReadAsync(client)).Contains("a OK", StringComparison.Ordinal));
        });
        await Console.Out.WriteLineAsync("ready");
        await serving;
        GC.KeepAlive(clients);
        return 0;
    }

    private static async Task ServeAsync(IConnectionListener store)
    {
        while (await store.AcceptAsync() is { } proxy)
        {
            _ = AnswerAsync(proxy);
        }
    }

    // The proxy sends each command in one piece.
    private static async Task AnswerAsync(ConnectionContext proxy)
    {
        await using (proxy)
        {
            await WriteAsync(proxy, "* OK [CAPABILITY IMAP4rev1 SASL-IR AUTH=PLAIN] store");
            while (await ReadAsync(proxy) is { Length: > 0 } command)
            {
                await WriteAsync(proxy, $"{command.Split(' ')[0]} OK [CAPABILITY IMAP4rev1 IDLE] Done");
            }
        }
    }

    private static async Task<string> ReadAsync(ConnectionContext connection)
    {
        var read = await connection.Transport.Input.ReadAsync();
        var text = Encoding.ASCII.GetString(read.Buffer);
        connection.Transport.Input.AdvanceTo(read.Buffer.End);
        return text;
    }

    private static async Task WriteAsync(ConnectionContext connection, string line) =>
        await connection.Transport.Output.WriteAsync(Encoding.ASCII.GetBytes($"{line}\r\n"));
}
