using MailProxy.Dev.Agent;
using MailProxy.Dev.Demo;
using MailProxy.Http.Hosting;

namespace MailProxy.Dev;

/// <summary>
/// A complete mail cluster: Consul agent, directory and proxy in this process, and each store in a separate process. With <see cref="DevSettings.OneProcess"/>,
/// the stores run in this process too, and the cluster starts faster.
/// </summary>
internal sealed class DevCluster : INode
{
    // The parts of the cluster in the order of their start. The part that started last is stopped first.
    private readonly Stack<IAsyncDisposable> _parts = new();
    private readonly ILoggerFactory _loggers;

    private DevCluster(ILoggerFactory loggers) => _loggers = loggers;

    public Task Failed { get; } = new TaskCompletionSource().Task;

    /// <summary>Starts all parts, then prints their addresses.</summary>
    public static async Task<INode> StartAsync(DevSettings settings, CancellationToken cancellationToken)
    {
        var loggers = LoggingSetup.Create(new() { Level = Enum.Parse<LogEventLevel>(settings.LogLevel, ignoreCase: true) }, showsEveryLogin: true);
        var cluster = new DevCluster(loggers);
        try
        {
            await cluster.StartPartsAsync(settings, loggers, cancellationToken);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    public void Reload()
    {
        // The list is copied first, because another thread could be stopping the cluster.
        foreach (var node in _parts.ToArray().OfType<INode>())
        {
            node.Reload();
        }
    }

    public async Task StopAsync()
    {
        while (_parts.TryPop(out var part))
        {
            await part.DisposeAsync();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _loggers.Dispose();
    }

    private async Task StartPartsAsync(DevSettings settings, ILoggerFactory loggers, CancellationToken cancellationToken)
    {
        var files = DevFiles.Prepare(settings);
        var configs = new DevConfigs(settings, files);
        _parts.Push(await StartAgentAsync(configs, files, loggers, cancellationToken));
        var processes = new List<DevStoreProcess>();
        for (var number = 1; number <= settings.Stores; number++)
        {
            if (!settings.OneProcess)
            {
                processes.Add(DevStoreProcess.Start(configs.Store(number), files.StoreConfiguration(number), settings.LogLevel));
                _parts.Push(processes[^1]);
                continue;
            }

            var store = await StoreHost.StartAsync(configs.Store(number), source: null, loggers, ownsLoggers: false, TimeProvider.System, cancellationToken);
            _parts.Push(store);

            // Each store must be registered before the addresses are printed, so that the first login finds its store.
            await store.RegisteredAsync(cancellationToken);
        }

        using var consul = new ClusterAdmin(configs.ConsulClient(), TimeProvider.System);
        await Task.WhenAll(processes.Select(store => store.RegisteredAsync(consul, cancellationToken)));

        foreach (var proxy in settings.IsDemo ? [configs.Proxy(), configs.SecondProxy()] : new[] { configs.Proxy() })
        {
            _parts.Push(await ProxyHost.StartAsync(proxy, loggers, ownsLoggers: false, TimeProvider.System, cancellationToken));
        }

        DevNodeFile.Write(files.ProxyConfiguration, configs.Proxy());
        if (settings.IsDemo)
        {
            _parts.Push(new DemoTraffic([.. _parts.OfType<ProxyHost>().Select(PortsOf)]));
        }

        await DevConsole.WarmUpAsync(settings, loggers.CreateLogger<ProxyNode>(), cancellationToken);
        (loggers as LeveledLoggerFactory)?.Flush();
        Console.WriteLine(DevBanner.Text(settings, files, processes));
    }

    private static DemoPorts PortsOf(ProxyHost proxy)
    {
        int Port(string name) => ((IPEndPoint)proxy.Bound.First(entry => entry.Listener.Name == name).Bound).Port;
        return new(Port("imap"), Port("pop3"), Port("submission"), Port("mx"));
    }

    private static async Task<EmbeddedConsulAgent> StartAgentAsync(
        DevConfigs configs, DevFiles files, ILoggerFactory loggers, CancellationToken cancellationToken)
    {
        try
        {
            return await EmbeddedConsulAgent.StartAsync(
                new EmbeddedAgentOptions { Address = configs.Consul.Address, Port = configs.Consul.Port, DataFile = files.ConsulValues },
                loggers.CreateLogger<EmbeddedConsulAgent>(),
                TimeProvider.System,
                cancellationToken);
        }
        catch (Exception exception) when (exception is IOException { InnerException: AddressInUseException } or SocketException)
        {
            // The Consul agent is the first part to start. If the agent's port is taken, a development cluster is probably running already.
            throw new HttpListenException("Consul API", configs.Consul, exception);
        }
    }
}
