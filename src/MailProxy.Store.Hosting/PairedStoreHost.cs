using MailProxy.Http.Metrics;
using MailProxy.Logging;
using MailProxy.Nodes.Reloading;
using MailProxy.Store.Access;

namespace MailProxy.Store.Hosting;

/// <summary>
/// One node of a store that runs on two nodes (a pair). The node waits as the standby, and runs a <see cref="StoreHost"/> when it takes over.
/// </summary>
internal sealed class PairedStoreHost : INode
{
    private readonly CancellationTokenSource _stop = new();
    private readonly ILoggerFactory _loggers;
    private readonly ConsulPairBook _book;
    private readonly ServerTlsFiles? _tls;
    private readonly WaitingNode _waiting;
    private readonly MetricsListener? _metrics;
    private volatile StoreHost? _host;
    private ServingNode? _serving;

    private PairedStoreHost(StoreConfig config, ConfigSource<StoreConfig> source)
    {
        // The files are checked at startup, so that the standby does not discover an error only when it has to take over.
        StoreHost.Try(config);
        (_loggers, _book) = (LoggingSetup.Create(config.Log), new(config));
        var logger = _loggers.CreateLogger<StoreHost>();
        _tls = config.UsesTls ? new ServerTlsFiles(config.Tls, logger, TimeProvider.System) : null;
        _waiting = Waiting(config, _tls?.Tls, _book, logger);
        _metrics = config.Metrics.EndPoint is { } endPoint ? new(endPoint, _loggers) : null;
        Failed = RunAsync(config, source, logger);
    }

    public Task Failed { get; }

    public string Status => _host?.Status ?? _waiting.Status;

    public static Task<INode> StartAsync(StoreConfig config, ConfigSource<StoreConfig> source, CancellationToken cancellationToken) =>
        config.Pair.Role == PairRole.None
            ? StoreHost.StartAsync(config, source, cancellationToken) : Task.FromResult<INode>(new PairedStoreHost(config, source));

    public static WaitingNode Waiting(StoreConfig config, ServerTls? tls, IPairBook book, ILogger logger) => new(
        config.Store, config.Pair.Role,
        new(config.Node.ReachableAddress, config.Pair.Port, new StoreAccess(config.Access), tls, () => StoreClients.StoreClientTls(config)), book, logger,
        TimeProvider.System);

    public Task PingAsync() => _host?.PingAsync() ?? Task.CompletedTask;

    public void Reload() => _host?.Reload();

    public async Task StopAsync()
    {
        await _stop.CancelAsync();
        await Failed;
        await (_host?.StopAsync() ?? Task.CompletedTask);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Failed.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await (_host?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_serving?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_metrics?.DisposeAsync() ?? ValueTask.CompletedTask);
        _tls?.Dispose();
        _book.Dispose();
        _loggers.Dispose();
        _stop.Dispose();
    }

    private async Task RunAsync(StoreConfig config, ConfigSource<StoreConfig> source, ILogger logger)
    {
        try
        {
            OpenFiles.CheckStore(logger);
            await (_metrics?.StartAsync(_stop.Token) ?? Task.CompletedTask);
            _serving = await _waiting.WaitForTurnAsync(_stop.Token);
            _host = await StoreHost.StartAsync(config, source, _loggers, ownsLoggers: false, TimeProvider.System, _stop.Token, _serving);
            await Task.WhenAny(_host.Failed, _serving.Lost).WaitAsync(_stop.Token);
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            return;
        }
    }
}
