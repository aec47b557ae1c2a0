using MailProxy.Routing;
using MailProxy.Routing.Consul.Registration;
using MailProxy.Store.Engine.Identity;

namespace MailProxy.Store.Hosting;

/// <summary>
/// Keeps a store from serving an empty or foreign data folder under a name that Consul knows (docs/store-repair.md). A store must start while Consul is
/// away, so it is then checked before it registers. If its token may not use the key, it serves unchecked.
/// </summary>
internal sealed class IdentityGuard(StoreConfig config, ILogger logger, TimeProvider time) : IAsyncDisposable
{
    private static readonly TimeSpan StartPatience = TimeSpan.FromSeconds(5);

    // Consul may lose the key while the store runs.
    private static readonly TimeSpan CheckEvery = TimeSpan.FromMinutes(1);

    private readonly IdentityKey _key = new(config.Consul, config.Node.Name, time);
    private readonly BackgroundLoop _loop = new();
    private IdentityRecord? _atStart;
    private FolderIdentity? _folder;
    private bool _isChosenByPair;
    private volatile bool _isAdmitted;

    /// <summary>What is wrong, or null.</summary>
    public string? Notice { get; private set; }

    private string Name => config.Node.Name;

    /// <summary>Call this before the folder is opened, so that no store is begun at a mount point without its disk.</summary>
    /// <exception cref="StoreNameTakenException">The folder is empty, and Consul knows another.</exception>
    public async Task LookAsync(CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(StartPatience);
        try
        {
            _atStart = await _key.ReadAsync(limit.Token);
        }
        catch (Exception error) when (error is ConsulException || (error is OperationCanceledException && !stop.IsCancellationRequested))
        {
            // The key is read again before the store registers.
            return;
        }

        if (_atStart.Id is not null && FolderIdentity.IsUnused(config.Store))
        {
            throw new StoreNameTakenException(Refusal($"{Path.GetFullPath(config.Store.Data)} has no mail"));
        }
    }

    /// <summary>Call this before the store listens.</summary>
    /// <exception cref="StoreNameTakenException">Consul knows another folder.</exception>
    public async Task StartAsync(StoreEngine engine, CancellationToken stop)
    {
        _folder = new(engine);
        _isChosenByPair = config.Pair.Role != PairRole.None && engine.Kind != EngineKind.Database;
        if (_atStart is { } record)
        {
            await SettleAsync(record, stop);
        }
        else
        {
            await GoOnUncheckedAsync(stop);
        }

        _loop.Run(WatchAsync);
    }

    /// <summary>Call this before the store registers.</summary>
    /// <exception cref="StoreNameTakenException">Consul knows another folder.</exception>
    /// <exception cref="ConsulException">Consul did not answer.</exception>
    public async Task AdmitAsync(CancellationToken stop)
    {
        if (!_isAdmitted)
        {
            await CheckAsync(stop);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _loop.DisposeAsync();
        _key.Dispose();
    }

    // Backups need an identity also where there is no Consul.
    private async Task GoOnUncheckedAsync(CancellationToken stop)
    {
        var own = _folder!.ReadOrNew(Name);
        if (own.Store != Name)
        {
            logger.LogWarning("The mail of {Name} was last served as {Former}. If it is the wrong data folder, stop the store", Name, own.Store);
        }

        try
        {
            await _folder.WriteAsync(own, stop);
        }
        catch (StoreFaultException error)
        {
            Warn($"The store cannot record which data folder is its own: {error.Message}");
        }
    }

    private async Task WatchAsync()
    {
        while (true)
        {
            await Task.Delay(CheckEvery, time, _loop.Token);
            if (!_isAdmitted)
            {
                // The registration makes the first check, and stops the store if it fails.
                continue;
            }

            try
            {
                await CheckAsync(_loop.Token);
            }
            catch (ConsulException error)
            {
                logger.LogDebug("{Key} was not read: {Problem}", _key.Name, error.Message);
            }
            catch (StoreNameTakenException)
            {
                // Users have been getting mail here, so stopping would hide it.
                Warn($"{_key.Name} in Consul names another data folder, so this store will not start again. If this folder is the right one, "
                    + "stop the store and run mailproxy store adopt.");
            }
        }
    }

    private async Task CheckAsync(CancellationToken stop)
    {
        try
        {
            await SettleAsync(await _key.ReadAsync(stop), stop);
        }
        catch (ConsulException error) when (error.Fault is ConsulFault.Denied or ConsulFault.Permanent)
        {
            Warn($"An empty or foreign data folder would not be noticed, because the store cannot read its key in Consul: {error.Message}");
            _isAdmitted = true;
        }
    }

    private async Task SettleAsync(IdentityRecord record, CancellationToken stop)
    {
        var own = _folder!.ReadOrNew(Name);

        // Between two folders that have both been this store, the rules of the pair have decided already.
        if (_isChosenByPair && own.Standing == IdentityStanding.Recorded && record.Id != own.Id && _folder.HasMail)
        {
            own = own with { Standing = IdentityStanding.Chosen };
        }

        var next = own.ServeAs(Name, record.Id) ?? throw new StoreNameTakenException(Refusal(Describe(own)));
        try
        {
            // The folder comes first, so that Consul never has an id that no folder has.
            await _folder.WriteAsync(next, stop);
            if (record.Id == next.Id || await _key.TryWriteAsync(next.Id, record, stop))
            {
                await _folder.WriteAsync(next with { Standing = IdentityStanding.Recorded }, stop);
                Notice = null;
            }
        }
        catch (Exception error) when (error is ConsulException or StoreFaultException)
        {
            Warn($"The store cannot record which data folder is its own, so an empty or foreign one may not be noticed: {error.Message}");
        }

        _isAdmitted = true;
    }

    private string Describe(StoreIdentity own)
    {
        if (own.Store != Name)
        {
            return $"{_folder!.Location} belongs to {PrintableText.Of(own.Store)}";
        }

        return _folder!.HasMail ? $"{_folder.Location} is not what {Name} has last served from" : $"{_folder.Location} has no mail";
    }

    private string Refusal(string finding) =>
        $"{finding}, and Consul knows {Name} with other data ({_key.Name}). So the store does not serve. Check that its disk is mounted, and check "
        + "Node:Name and the section Store. If the disk is lost, run mailproxy store restore BACKUP on an empty folder. "
        + "To serve what is here, run mailproxy store adopt.";

    private void Warn(string notice)
    {
        if (Notice != notice)
        {
            Notice = notice;
            logger.LogWarning("{Notice}", notice);
        }
    }
}
