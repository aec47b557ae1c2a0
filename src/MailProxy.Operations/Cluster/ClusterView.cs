using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.Operations.Cluster;

/// <summary>
/// The cluster as one run of an operation sees it. Each part is made when the operation first asks for it. In a proxy, the directory and the routes are the
/// proxy's own, so a request does not load them again.
/// </summary>
/// <param name="load">Returns the settings. Throws <see cref="OperationException"/> if the configuration has errors.</param>
/// <param name="running">The parts of the proxy that runs the operation; null in a terminal.</param>
internal sealed class ClusterView(ConfigurationFile file, Func<ClusterSettings> load, RunningParts? running, TextWriter notes) : IAsyncDisposable
{
    private ClusterSettings? _settings;
    private ProxyNodes? _proxies;
    private IDirectoryProvider? _directory;
    private IRoutingSource? _routing;

    public ConfigurationFile File => file;

    public TimeProvider Time { get; init; } = TimeProvider.System;

    public ClusterSettings Settings => _settings ??= load();

    public ProxyNodes Proxies => _proxies ??= new ProxyNodes(Settings, notes, Time);

    public OldCopies.KnownSetAside SetAside => running?.SetAside ?? new();

    public Status.DirectoryComparison Directories => running?.Directories ?? new();

    /// <summary>False while the proxy's directory is not ready, as in the first seconds after a start.</summary>
    public bool IsReady => running?.Directory.Unreadiness is null;

    /// <summary>The routes, which may still be loading.</summary>
    public IRoutingSource Routing => running?.Routing ?? (_routing ??= StartRouting());

    /// <summary>Returns the directory, which is started.</summary>
    public async Task<IDirectoryProvider> DirectoryAsync(CancellationToken stop)
    {
        if ((running?.Directory ?? _directory) is { } started)
        {
            return started;
        }

        _directory = UserDirectoryFactory.Create(Settings.Directory, NullLoggerFactory.Instance, Time);
        await _directory.StartAsync(stop);
        return _directory;
    }

    /// <summary>Returns how full these stores are, as far as that is known.</summary>
    public async Task<Stores.RoomReading> RoomsAsync(IReadOnlyList<StoreNode> stores, CancellationToken stop)
    {
        if (Settings.Routing.Mode != RoutingMode.Consul)
        {
            return Stores.RoomReading.None;
        }

        return running?.Rooms is { } known ? (await known.ReadAsync()).Of(stores) : await Stores.RoomOperations.ReadAsync(this, stores, stop);
    }

    /// <summary>Connects to Consul and the stores, for an operation that changes routes.</summary>
    /// <exception cref="MoveException">The configuration has static routes, so no user can be moved.</exception>
    public MoveContext OpenMoves(string who, Moves.Jobs.JobRights? unattended = null) => Settings.Routing.Mode == RoutingMode.Consul
        ? new MoveContext(Settings.Consul, DirectoryAsync, Settings.LoadStoreReach(), new MoveCaller(who, notes, unattended), Time)
        {
            PinTools = new(new Pins.AdminPinWitnesses(this), Settings.Homes.CreateWriter(Settings.Directory, Time), Settings.Homes.Settle),
            AsksStores = Settings.Directory.AsksStores(),
            ProxyRoutes = running?.Routing as RoutingService,
        }
        : throw new MoveException($"{file.Path}: Routing:Mode is static, so users cannot be moved. Moves need routes from Consul.");

    /// <summary>If Consul has refused a proxy's own token, adds to an error how to give an operator's token.</summary>
    public string Explain(string error, Exception? cause) =>
        (cause as ConsulException ?? cause?.InnerException) is ConsulException { Fault: ConsulFault.Denied } && _settings is { HasOperatorToken: false }
            ? $"{error.TrimEnd('.')}. This used the proxy's own token. Run the command at an operations node, or name a file with an operator's token "
                + (running is null ? "by --set Admin:ConsulTokenFile=FILE." : $"in Admin:ConsulTokenFile of {_settings.Own.Node}.")
            : error;

    public async ValueTask DisposeAsync()
    {
        _proxies?.Dispose();
        await (_routing?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_directory?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    private IRoutingSource StartRouting()
    {
        IRoutingSource routing = Settings.Routing.Mode == RoutingMode.Static
            ? new StaticRouting(Settings.Routing) : new RoutingService(Settings.Consul, NullLoggerFactory.Instance, Time);
        (routing as RoutingService)?.Fix(Settings.Stores.FixedStores());
        routing.Start();
        return routing;
    }
}

/// <param name="IsNamed">False if the operator named no file, so that this is the default.</param>
internal sealed record ConfigurationFile(string Path, bool IsNamed);

internal sealed record RunningParts(IDirectoryProvider Directory, IRoutingSource Routing)
{
    public Stores.KnownRooms? Rooms { get; init; }

    public OldCopies.KnownSetAside SetAside { get; } = new();

    public Status.DirectoryComparison Directories { get; } = new();
}
