using System.Net;
using System.Text;
using MailProxy.Directory.Pipeline.Throttle;
using MailProxy.Directory.Redis;
using MailProxy.Directory.Tests.Pipeline.Cache;
using MailProxy.Testing;
using Microsoft.Extensions.Logging;
using Xunit;

namespace MailProxy.Directory.Tests.Redis;

/// <summary>One node's directory, and its connection to the counters that all nodes share in Redis.</summary>
internal sealed class SharedNode : IAsyncDisposable
{
    private readonly LoggerFactory _loggers;

    private SharedNode(RedisServer server, ThrottleOptions options, string passwordFile, string user, TimeSpan timeout)
    {
        _loggers = new LoggerFactory([Log.AsProvider()]);
        var shared = new RedisOptions { Servers = [$"127.0.0.1:{server.Port}"], KeyFile = server.KeyFile, PasswordFile = passwordFile, User = user };
        Assert.Empty(shared.Validate("Shared"));
        shared.Timeout = timeout;
        Counts = RedisCounts.Create(shared, _loggers, TimeProvider.System)!;
        Directory = new ThrottledDirectory(Provider, options, Log, TimeProvider.System, new Random(1), Counts.GuardFor(options));
    }

    public RecordingLogger Log { get; } = new();

    public ScriptedProvider Provider { get; } = new() { Answer = AuthenticationOutcome.WrongPassword };

    public RedisCounts Counts { get; }

    public ThrottledDirectory Directory { get; }

    /// <summary>Throttle settings that never wait. An attempt that would be delayed is reported as throttled instead.</summary>
    public static ThrottleOptions Impatient =>
        new()
        {
            Free = 3,
            FreeWhereKnown = 6,
            FirstDelay = TimeSpan.FromMinutes(1),
            LongestDelay = TimeSpan.FromMinutes(1),
            LongestWait = TimeSpan.FromMilliseconds(1)
        };

    /// <param name="milliseconds">
    /// How long a login waits for Redis. The default is long, so that a busy machine does not look like a broken Redis server.
    /// </param>
    public static async Task<SharedNode> StartAsync(
        RedisServer server, ThrottleOptions? options = null, string passwordFile = "", string user = "", int milliseconds = 30_000)
    {
        var node = new SharedNode(server, options ?? Impatient, passwordFile, user, TimeSpan.FromMilliseconds(milliseconds));
        await node.Counts.StartAsync();
        await (server.ServesAnybody ? node.UntilAsync(together: true) : Task.CompletedTask);
        return node;
    }

    public async Task<AuthenticationOutcome> AskAsync(string password, string user = "alice", string from = "192.0.2.99")
    {
        using var secret = new Secret(Encoding.UTF8.GetBytes(password));
        return (await Directory.AuthenticateAsync(
            new AuthenticationRequest(user, "", secret, "PLAIN", "imap", new IPEndPoint(IPAddress.Parse(from), 1), true), CancellationToken.None)).Outcome;
    }

    /// <summary>If <paramref name="together"/> is true, waits until this node uses the shared counters again. If false, waits until it uses its own.</summary>
    public Task UntilAsync(bool together) =>
        Eventually.TrueAsync(() => Counts.Notice is null == together, () => Counts.Notice ?? "together", within: TimeSpan.FromSeconds(20));

    /// <summary>Adds a session and asserts that Redis did not answer, so that only this node knows the session.</summary>
    public async Task UntilEnteringFailsAsync(ulong session)
    {
        Assert.Null(await Counts.Sessions.EnterAsync(session, "alice@example.org", "4:1", 3, 0));
        Assert.NotNull(Counts.Notice);
    }

    public async ValueTask DisposeAsync()
    {
        await Directory.DisposeAsync();
        await Counts.DisposeAsync();
        _loggers.Dispose();
    }
}
