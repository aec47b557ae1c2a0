using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;
using MailProxy.Store.Engine.Filters;

namespace MailProxy.Store.Tests.Sieve;

/// <summary>An SMTP server on loopback that serves one connection at a time.</summary>
internal sealed class MockRelay : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _serving;

    public MockRelay()
    {
        _listener.Start();
        _serving = ServeAsync();
    }

    public SieveOptions Options =>
        new() { RelayHost = "127.0.0.1", RelayPort = ((IPEndPoint)_listener.LocalEndpoint).Port, RelayTimeout = TimeSpan.FromMinutes(1) };

    /// <summary>For each accepted message, the lines from MAIL to the last line of content, unchanged and joined by LF.</summary>
    public ConcurrentQueue<string> Taken { get; } = new();

    /// <summary>Returns the reply to the end of a message, or null for no reply.</summary>
    public Func<string?> Verdict { get; set; } = () => "250 OK";

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _listener.Dispose();
        _stop.Dispose();
    }

    private async Task ServeAsync()
    {
        while (true)
        {
            using var client = await _listener.AcceptTcpClientAsync(_stop.Token);
            using var reader = new StreamReader(client.GetStream());
            await client.GetStream().WriteAsync("220 relay.test\r\n"u8.ToArray(), _stop.Token);
            List<string> lines = [];
            while (await reader.ReadLineAsync(_stop.Token) is { } line)
            {
                var reply = line == "." ? Verdict() : line == "QUIT" ? "221 Bye" : lines.Count switch { < 3 => "250 OK", 3 => "354 Go on", _ => null };
                if (line == "." && reply is ['2', ..])
                {
                    Taken.Enqueue(string.Join('\n', lines.Skip(1)));
                }

                lines.Add(line);
                await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(reply is null ? "" : reply + "\r\n"), _stop.Token);
            }
        }
    }
}
