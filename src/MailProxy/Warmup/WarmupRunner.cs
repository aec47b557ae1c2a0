using System.Runtime;

namespace MailProxy.Warmup;

/// <summary>
/// Runs test sessions on loopback, so that the JIT compiler has optimized the code before clients connect. Without test sessions, a node would be slow in the
/// first seconds after a restart. No real client, user or store takes part.
/// </summary>
internal sealed class WarmupRunner : IAsyncDisposable
{
    // The JIT compiler optimizes a method after 30 calls, and once more after another 30. The compiler begins to count calls only after it has compiled nothing
    // for 100 ms. Therefore each round of sessions ends with a pause of more than 100 ms.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(120);
    private const int SessionsAtOnce = 4;
    private const int SessionsEach = 12;

    // Every round of sessions compiles a few more methods. If two rounds in a row compile at most 12 methods each, the code is warm.
    private const int Settled = 12;

    private readonly List<(ConnectionServer Server, Func<CancellationToken, Task> Session)> _servers = [];

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_servers.Select(entry => entry.Server.StopAsync(TimeSpan.Zero)));
        foreach (var (server, _) in _servers)
        {
            await server.DisposeAsync();
        }
    }

    /// <summary>Adds a server on a free port, and the script for its test sessions.</summary>
    /// <param name="transport">
    /// The server and its test clients both use this transport. A second transport for the clients would put more compiled code into memory.
    /// </param>
    public void Add(
        IMailTransport transport, Func<ServedConnection, CancellationToken, Task> serve, WarmupScript script, TlsClientSettings? tls, TimeProvider time)
    {
        var server = new ConnectionServer(transport, new IPEndPoint(IPAddress.Loopback, 0), serve, new ConnectionServerOptions(), NullLogger.Instance, time);
        _servers.Add((server, stop => script.RunAsync(transport, server.BoundEndPoint, tls, stop)));
    }

    /// <summary>Runs sessions until the JIT compiler has nothing more to do, and returns their number.</summary>
    public async Task<int> RunAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        foreach (var (server, _) in _servers)
        {
            await server.BindAsync(cancellationToken);
        }

        var sessions = 0;
        var calm = 0;
        while (calm < 2)
        {
            var compiled = JitInfo.GetCompiledMethodCount();
            foreach (var (_, session) in _servers)
            {
                await Task.WhenAll(Enumerable.Range(0, SessionsAtOnce).Select(_ => RunSessionsAsync(session, cancellationToken)));
                sessions += SessionsAtOnce * SessionsEach;
            }

            await Task.Delay(Pause, time, cancellationToken);
            calm = JitInfo.GetCompiledMethodCount() - compiled <= Settled ? calm + 1 : 0;
        }

        return sessions;
    }

    private static async Task RunSessionsAsync(Func<CancellationToken, Task> session, CancellationToken cancellationToken)
    {
        for (var i = 0; i < SessionsEach; i++)
        {
            await session(cancellationToken);
        }
    }
}
