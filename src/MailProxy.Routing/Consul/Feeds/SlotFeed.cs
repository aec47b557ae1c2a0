using MailProxy.Routing.Consul.Membership;

namespace MailProxy.Routing.Consul.Feeds;

/// <summary>
/// Reads the slot table, which names a store for each group of users. Many users depend on the table, so it counts as deleted only after its key has been
/// missing for a while. The proxy compares each new table with the previous one, and refuses a table that would move nearly all users. A proxy without a
/// previous table checks instead that the number of slots is the one that the other proxies report.
/// </summary>
internal sealed class SlotFeed : IWatchSource<KvPair?>, IFeed
{
    private readonly FeedContext _context;
    private readonly string _key;
    private readonly DisappearanceGuard _guard;
    private readonly BlockingWatch<KvPair?> _watch;
    private readonly RewindCheck _rewind;
    private SlotTable? _known;
    private volatile string? _refusal;
    private string? _published;
    private ulong _warned;
    private bool _loaded;
    private ulong _applied;

    public SlotFeed(FeedContext context)
    {
        _context = context;
        _key = $"{context.Prefix}/slots";
        _guard = new DisappearanceGuard(Name, context.Consul.Kv, context.Loss, context.Time, context.Logger);
        _rewind = new(Name, context);
        _watch = context.WatchRoutes(this);
    }

    public string Name => "slots";

    public ViewParts Part => ViewParts.Slots;

    public WatchStatus Status => _watch.Status;

    /// <summary>The ModifyIndex of the current slot table, or 0 if there is no table.</summary>
    public ulong Applied => Volatile.Read(ref _applied);

    /// <summary>The number of slots in the current table, or null if there is no table.</summary>
    public int? Count => Volatile.Read(ref _known)?.Count;

    public IEnumerable<RoutingProblem> Problems =>
        FeedProblems.Of(Name, _watch.Status, _guard.Doubt)
            .Concat(_refusal is { } refused ? [RoutingProblem.Other($"{_key} is refused: {refused}; {Consequence}")] : []);

    private string Consequence => Volatile.Read(ref _known) is null
        ? "users who are routed by slot get a temporary failure until it is corrected"
        : "the last good table stays in use";

    public void Seed(RoutingSnapshot saved)
    {
        if (saved.Slots is not { } value)
        {
            return;
        }

        if (!SlotTableParser.TryParse(Encoding.UTF8.GetBytes(value), out var table, out var problem))
        {
            throw new InvalidDataException($"the slot table is damaged: {problem}");
        }

        _known = table;
        _rewind.Newest = saved.Indexes.GetValueOrDefault(Name);
    }

    public RoutingView FillIn(RoutingView view) => Apply(view, Volatile.Read(ref _known), null);

    public void Save(RoutingSnapshot saved)
    {
        // The index is read first. A saved index that is newer than the saved table would look like a restore.
        saved.Indexes[Name] = _rewind.Newest;
        saved.Slots = Volatile.Read(ref _known) is { } table ? Encoding.UTF8.GetString(SlotTableParser.Write(table)) : null;
    }

    public Task RunAsync(CancellationToken cancellationToken) => _watch.RunAsync(cancellationToken);

    public Task<ConsulAnswer<KvPair?>> ReadAsync(ConsulQuery query, CancellationToken cancellationToken) =>
        _context.Consul.Kv.GetAsync(_key, query, cancellationToken);

    public async ValueTask<WatchVerdict> TakeAsync(ConsulAnswer<KvPair?> answer, CancellationToken cancellationToken)
    {
        _rewind.See(answer.Value?.ModifyIndex ?? answer.Index);
        if (answer.Value is { } pair)
        {
            if (IsOverwritten(pair) && !await _guard.BelievesChangeAsync(cancellationToken))
            {
                return WatchVerdict.Doubted;
            }

            _guard.Reset();
            var isOlder = await _rewind.CheckAsync(IsOverwritten(pair), [], cancellationToken);
            if (await ReadAsync(pair, cancellationToken) is { } table)
            {
                Publish(table);
                _rewind.Take(pair.ModifyIndex, isOlder);
                Volatile.Write(ref _applied, pair.ModifyIndex);
            }
            else
            {
                // A refused table is reported once.
                Publish(_known);
                _rewind.Take(isOlder ? pair.ModifyIndex : 0, isOlder);
            }

            return WatchVerdict.Believed;
        }

        if (_known is not null && !await _guard.BelievesAsync(_key, DisappearanceGuard.Many, nothingLeft: true, cancellationToken))
        {
            return WatchVerdict.Doubted;
        }

        var wasLower = await _rewind.CheckAsync(_known is not null, [], cancellationToken);
        _refusal = null;
        Publish(null);
        _rewind.Take(0, wasLower);
        return WatchVerdict.Believed;
    }

    public async Task<IEnumerable<LostKey>> FindLostAsync(CancellationToken cancellationToken) =>
        Volatile.Read(ref _known) is { } table && (await ReadAsync(default(ConsulQuery), cancellationToken)).Value is var pair
        && (pair is null || IsOverwritten(pair))
            ? [new(_key, SlotTableParser.Write(table))] : [];

    private bool IsOverwritten(KvPair pair) =>
        Volatile.Read(ref _known) is { } known && SlotTableParser.TryParse(pair.Value, out var table, out _) && !known.Equals(table);

    private static RoutingView Apply(RoutingView view, SlotTable? table, string? problem) =>
        view with { Slots = table, UnusableSlots = table is null ? problem : null, Loaded = view.Loaded | ViewParts.Slots };

    private async ValueTask<SlotTable?> ReadAsync(KvPair pair, CancellationToken cancellationToken)
    {
        if (SlotTableParser.TryParse(pair.Value, out var table, out var problem))
        {
            problem = _known is not null
                ? SlotChange.Problem(_known, table)
                : LiveProxies.SlotProblem((await _context.Consul.Kv.ListAsync($"{_context.Prefix}/proxies/", default, cancellationToken)).Value, table);
        }

        _refusal = problem;
        if (problem is null)
        {
            return table;
        }

        if (_warned != pair.ModifyIndex)
        {
            _warned = pair.ModifyIndex;
            _context.Logger.LogWarning("Consul key {Key} is refused: {Problem}; {Consequence}", _key, problem, Consequence);
        }

        return null;
    }

    private void Publish(SlotTable? table)
    {
        var problem = _refusal;
        if (_loaded && Equals(_known, table) && (table is not null || problem == _published))
        {
            // No slot has moved to another store, but other fields of the table may have changed.
            Volatile.Write(ref _known, table);
            return;
        }

        Volatile.Write(ref _known, table);

        // If publishing fails, the next answer must be published although it brings no change.
        (_loaded, _published) = (false, problem);
        _context.Router.Publish(view => Apply(view, table, problem), RouteChange.Anybody);
        _loaded = true;
    }
}

internal sealed record FeedContext(IConsulClient Consul, string Prefix, Router Router, WatchOptions Watch, TimeProvider Time, Random Random, ILogger Logger)
{
    public RouteLoss? Loss { get; init; }

    /// <summary>Returns false in an operator's command.</summary>
    public Func<bool> IsProxy { get; init; } = () => false;

    /// <summary>Creates the watch of one part of the routes.</summary>
    public BlockingWatch<T> WatchRoutes<T>(IWatchSource<T> source) => new(source, Watch, Time, Random, Logger) { Routes = Router };
}
