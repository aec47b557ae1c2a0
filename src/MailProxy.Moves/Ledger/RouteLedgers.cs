namespace MailProxy.Moves.Ledger;

/// <summary>
/// The routes and plans that bulk moves read and write in Consul. Every member throws <see cref="MoveException"/> if Consul refuses or does not answer.
/// </summary>
internal sealed class RouteLedgers(RetryingConsul consul) : IDisposable
{
    /// <exception cref="ConsulException">The address of Consul is not valid.</exception>
    public RouteLedgers(ConsulOptions options, TimeProvider time)
        : this(new RetryingConsul(options, time))
    {
    }

    public RetryingConsul Consul => consul;

    public SlotLedger Slots { get; } = new(consul);

    public PinLedger Pins { get; } = new(consul);

    public PlanLedger Plans { get; } = new(consul);

    public HomesLock Homes { get; } = new(consul);

    public UnsettledHomes UnsettledHomes { get; } = new(consul);

    public ServingProxies Proxies { get; } = new(consul);

    public ServerLedger Servers { get; } = new(consul);

    public Room.RoomLedger Rooms { get; } = new(consul);

    public SetAsideHints SetAside { get; } = new(consul);

    public BackupLedger Backups { get; } = new(consul);

    public CopyRecordLedger CopyRecords { get; } = new(consul);

    public Locating.SearchLedger Searches { get; } = new(consul);

    /// <summary>True if an operator has locked the user out.</summary>
    public async Task<bool> IsLockedAsync(string user, CancellationToken stop) =>
        ConsulKey.NameProblem(user) is null && await consul.GetAsync(consul.Keys.Locks + user, stop) is not null;

    /// <summary>Returns the store that a domain's key names, or null if it has no key.</summary>
    public async Task<string?> StoreOfDomainAsync(string domain, CancellationToken stop)
    {
        if (ConsulKey.NameProblem(domain) is not null || await consul.GetAsync(consul.Keys.Domains + domain, stop) is not { } pair)
        {
            return null;
        }

        return StoreIn(pair) ?? throw new MoveException($"Consul key {pair.Key} names no store. Correct it first.");
    }

    /// <summary>Returns each domain that has a key. Its store is null if the key names none.</summary>
    public async Task<List<(string Domain, string? Store)>> ListDomainsAsync(CancellationToken stop)
    {
        var folder = consul.Keys.Domains;
        var pairs = await consul.ListAsync(folder, stop);
        return [.. pairs.Where(pair => pair.Key != folder).Select(pair => (pair.Key[folder.Length..], StoreIn(pair)))];
    }

    /// <summary>Returns the index of a domain's key, or 0 if it has none. Throws if the token may not change the key.</summary>
    public async Task<ulong> ReadDomainAsync(string domain, bool isChanging, CancellationToken stop)
    {
        if (domain.Contains('/') || ConsulKey.NameProblem(domain) is not null)
        {
            throw new MoveException($"'{PrintableText.Of(domain)}' is not a domain.");
        }

        await (isChanging ? consul.RequireRightAsync(consul.Keys.Domains, domain, stop) : Task.CompletedTask);
        return (await consul.GetAsync(consul.Keys.Domains + domain, stop))?.ModifyIndex ?? 0;
    }

    /// <param name="index">From <see cref="ReadDomainAsync"/>.</param>
    public async Task WriteDomainAsync(string domain, string store, ulong index, CancellationToken stop)
    {
        var (key, value) = (consul.Keys.Domains + domain, Encoding.UTF8.GetBytes(store));
        await consul.RunAsync(() => consul.Client.Txn.ApplyAsync([new() { Verb = "cas", Key = key, Value = value, Index = index }], stop), stop);
        if ((await consul.GetAsync(key, stop))?.Value?.SequenceEqual(value) != true)
        {
            throw new MoveException($"Somebody has changed {key} meanwhile, so it was left alone. The users who have moved are pinned to {store}.");
        }
    }

    /// <summary>Throws if an operator has set the store offline, which may happen long after a plan was made.</summary>
    public async Task RequireNotOfflineAsync(string store, CancellationToken stop)
    {
        var there = await consul.GetAsync(consul.Keys.StoreState(store), stop);
        if (there is not null && OperatorStateParser.TryParse(there.Value, out var state, out _) && state == StoreState.Offline)
        {
            throw new MoveException($"{store} was set offline, so it takes no users. Repeat the command when it is online, or without that store.");
        }
    }

    /// <summary>Sets the state of a store to <c>drain</c>. A draining store takes no new users, but still serves the users it has.</summary>
    public async Task DrainStoreAsync(string store, CancellationToken cancellationToken)
    {
        var key = consul.Keys.StoreState(store);
        var there = await consul.GetAsync(key, cancellationToken);
        if (there is null || !OperatorStateParser.TryParse(there.Value, out var state, out _) || state != StoreState.Draining)
        {
            await consul.RunAsync(() => consul.Client.Kv.PutAsync(key, Encoding.UTF8.GetBytes("""{"state":"drain"}"""), cancellationToken), cancellationToken);
        }
    }

    public void Dispose() => consul.Dispose();

    private static string? StoreIn(KvPair pair) =>
        OperatorText.TryReadWord(pair.Value, out var store, out _) && StoreId.Problem(store) is null ? store : null;
}
