using System.Net;
using MailProxy.MoveApi;
using MailProxy.Store.Access;
using MailProxy.Store.Engine;
using MailProxy.Store.Http;
using MailProxy.Store.Moves;
using MailProxy.Store.Tests.Engine;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MailProxy.Store.Tests.Moves;

/// <summary>A store with an HTTP listener on loopback without TLS, and a client for its move API.</summary>
internal sealed class MoveNode : IAsyncDisposable
{
    private readonly string _id;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private StoreHttpServer? _server;
    private HttpClient? _http;

    private MoveNode(string id, TestStore store, TimeProvider time, ILogger logger) => (_id, Store, _time, _logger) = (id, store, time, logger);

    public TestStore Store { get; }

    public StoreMoves Moves { get; private set; } = null!;

    public StoreMoveClient Client { get; private set; } = null!;

    public string Address => $"http://127.0.0.1:{_server!.Port}";

    /// <summary>Wraps the HTTP handler with which this store copies mail from other stores.</summary>
    public Func<HttpMessageHandler, HttpMessageHandler> Wrap { get; set; } = handler => handler;

    public static async Task<MoveNode> OpenAsync(string id, TimeProvider? time = null, ILogger? logger = null, EngineKind? engine = null) =>
        await AroundAsync(id, await TestStore.OpenAsync(options => options.Engine = engine ?? options.Engine, time), time, logger);

    public static async Task<MoveNode> AroundAsync(string id, TestStore store, TimeProvider? time = null, ILogger? logger = null)
    {
        var node = new MoveNode(id, store, time ?? TimeProvider.System, logger ?? NullLogger.Instance);
        await node.ServeAsync();
        return node;
    }

    /// <summary>Stops and starts again on the same folder.</summary>
    public async Task RestartAsync(Action? meanwhile = null)
    {
        await StopAsync();
        await Store.CloseAsync();
        meanwhile?.Invoke();
        await Store.ReopenAsync();
        await ServeAsync();
    }

    public async Task<PullProgress> PullAsync(string user, string move, MoveNode from, bool skipDamaged = false)
    {
        await Client.PullAsync(user, new PullRequest(move, from.Address, skipDamaged), TestStore.Stop);
        return await PulledAsync(user, move);
    }

    public async Task<PullProgress> PulledAsync(string user, string move)
    {
        PullProgress progress;
        do
        {
            progress = await Client.GetPullAsync(user, move, 30, TestStore.Stop);
        }
        while (progress.Phase == PullPhase.Running);
        return progress;
    }

    /// <summary>Copies a user's mail from another store, and fails the test if that fails.</summary>
    public async Task<PullProgress> PullWellAsync(string user, string move, MoveNode from)
    {
        var progress = await PullAsync(user, move, from);
        Assert.Equal((PullPhase.Done, null), (progress.Phase, progress.Error));
        return progress;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        await Store.DisposeAsync();
    }

    private async Task ServeAsync()
    {
        var access = new StoreAccess(new AccessOptions { AllowClearText = true });
        Moves = new StoreMoves(Store.Engine, new MoveOptions(), _id, () => new HttpClient(Wrap(new SocketsHttpHandler())), _logger, _time);
        _server = new StoreHttpServer(new IPEndPoint(IPAddress.Loopback, 0), _id, Store.Engine, access, null, NullLoggerFactory.Instance, Moves);
        await _server.StartAsync(TestStore.Stop);
        _http = new HttpClient { BaseAddress = new Uri(Address) };
        Client = new StoreMoveClient(_http);
    }

    private async Task StopAsync()
    {
        _http?.Dispose();
        await Moves.DisposeAsync();
        await _server!.DisposeAsync();
    }
}
