using System.Buffers;

namespace MailProxy.Warmup;

/// <summary>A fake store on free loopback ports, for test sessions of a proxy. The store accepts every login and message, and keeps nothing.</summary>
internal sealed class WarmupStore(IMailTransport transport, TimeProvider time) : IAsyncDisposable
{
    // The message has 96 KiB, which is enough to warm up the code for large transfers.
    private static readonly byte[] Literal =
        Encoding.ASCII.GetBytes($"* 1 FETCH (BODY[] {{98304}}\r\n{string.Concat(Enumerable.Repeat(new string('x', 1022) + "\r\n", 96))})\r\n");

    private static readonly StoreService[] Services = [StoreService.Imap, StoreService.Pop3, StoreService.Submission, StoreService.Lmtp];

    private readonly List<ConnectionServer> _servers = [];

    /// <summary>Starts to listen, and returns the store's address and ports.</summary>
    public async Task<StaticStoreOptions> StartAsync()
    {
        var store = new StaticStoreOptions { Id = "rehearsal", Address = IPAddress.Loopback.ToString(), Tls = StoreTlsMode.None };
        foreach (var service in Services)
        {
            var server = new ConnectionServer(
                transport, new IPEndPoint(IPAddress.Loopback, 0), (ConnectionContext proxy, CancellationToken _) => ServeAsync(service, proxy),
                new ConnectionServerOptions(), NullLogger.Instance, time);
            _servers.Add(server);
            await server.BindAsync(CancellationToken.None);
            store.Ports[service] = ((IPEndPoint)server.BoundEndPoint).Port;
        }

        return store;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var server in _servers)
        {
            await server.StopAsync(TimeSpan.Zero);
            await server.DisposeAsync();
        }
    }

    private static async Task ServeAsync(StoreService service, ConnectionContext proxy)
    {
        var (input, output) = (proxy.Transport.Input, proxy.Transport.Output);
        await output.WriteAsync(Encoding.ASCII.GetBytes(service switch
        {
            StoreService.Imap => "* OK [CAPABILITY IMAP4rev1 SASL-IR LITERAL+ AUTH=PLAIN] ready\r\n",
            StoreService.Pop3 => "+OK ready\r\n",
            _ => "220 localhost ready\r\n",
        }));
        var rest = "";
        var isData = false;
        while (await input.ReadAsync() is { IsCompleted: false } read)
        {
            var lines = (rest + Encoding.ASCII.GetString(read.Buffer.ToArray())).Split("\r\n");
            input.AdvanceTo(read.Buffer.End);
            rest = lines[^1];
            foreach (var line in lines[..^1])
            {
                if (isData && line != ".")
                {
                    continue;
                }

                await output.WriteAsync(service switch
                {
                    StoreService.Imap => ToImap(line),
                    StoreService.Pop3 when line == "CAPA" => "+OK\r\nPIPELINING\r\n.\r\n"u8.ToArray(),
                    StoreService.Pop3 => "+OK done\r\n"u8.ToArray(),
                    _ => Encoding.ASCII.GetBytes(isData ? "250 2.0.0 kept\r\n" : ToSmtp(line)),
                });
                isData = !isData && line == "DATA";
                if (line.EndsWith("LOGOUT", StringComparison.Ordinal) || line.StartsWith("QUIT", StringComparison.Ordinal))
                {
                    return;
                }
            }
        }
    }

    private static byte[] ToImap(string line)
    {
        var words = line.Split(' ');
        var tag = words[0];
        return words.ElementAtOrDefault(1) switch
        {
            "LOGIN" or "AUTHENTICATE" => Encoding.ASCII.GetBytes($"{tag} OK [CAPABILITY IMAP4rev1 IDLE] Logged in\r\n"),
            "FETCH" => [.. Literal, .. Encoding.ASCII.GetBytes($"{tag} OK done\r\n")],
            "LOGOUT" => Encoding.ASCII.GetBytes($"* BYE\r\n{tag} OK done\r\n"),
            _ => Encoding.ASCII.GetBytes($"{tag} OK done\r\n"),
        };
    }

    private static string ToSmtp(string line) => line.Split(' ')[0] switch
    {
        "EHLO" or "LHLO" => "250-localhost\r\n250-PIPELINING\r\n250-8BITMIME\r\n250-ENHANCEDSTATUSCODES\r\n250 AUTH PLAIN\r\n",
        "AUTH" => "235 2.7.0 Logged in\r\n",
        "DATA" => "354 go on\r\n",
        "QUIT" => "221 2.0.0 bye\r\n",
        _ => "250 2.0.0 done\r\n",
    };
}
