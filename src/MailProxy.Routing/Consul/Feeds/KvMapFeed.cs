using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.Routing.Consul.Feeds;

/// <summary>
/// Reads all keys in one of Consul's folders. These keys form one part of the routes. An example is the folder of pins: each pin is a key that assigns one user
/// to a store.
/// </summary>
internal sealed class KvMapFeed<T> : IWatchSource<IReadOnlyList<KvPair>>, IFeed
    where T : notnull
{
    // DisappearanceGuard tests whether the token is allowed to read the folder. It normally does so by reading a key that has disappeared. If none of those
    // keys can be put in a URL, it reads the key with this name. That key need not exist, because the permission covers the whole folder.
    private const string ProbeName = "probe";

    private readonly KvMap<T> _map;
    private readonly FeedContext _context;
    private readonly string _folder;
    private readonly DisappearanceGuard _guard;
    private readonly FolderReader<T> _reader;
    private readonly BlockingWatch<IReadOnlyList<KvPair>> _watch;
    private readonly SharedFolder<T> _shared;
    private readonly RewindCheck _rewind;
    private readonly LargeFolder _large;
    private readonly PartedSource<T>? _parted;
    private SharedFolder<T>? _borrowed;
    private PartsChange<T>? _change;
    private FolderContent<T> _known = FolderContent<T>.Empty;
    private (int Count, ulong Newest)? _taken;
    private bool _loaded;
    private ulong _applied;
    private ulong _heard;

    public KvMapFeed(KvMap<T> map, FeedContext context)
    {
        _map = map;
        _context = context;
        _folder = $"{context.Prefix}/{map.Folder}/";
        _guard = new DisappearanceGuard(map.Name, context.Consul.Kv, context.Loss, context.Time, context.Logger);
        _shared = new SharedFolder<T>(_folder, context.Loss);
        _rewind = new(map.Name, context, IsRouting ? new FolderMark(map.Name, context) : null);
        _reader = new FolderReader<T>(map, _folder, context.Logger);
        _large = new(context.Consul, _folder);
        _parted = Part == ViewParts.Pins ? new(map, _folder, context) : null;
        _watch = context.WatchRoutes(this);
    }

    public string Name => _map.Name;

    // Each changed key brings the whole folder, or its part. A proxy reads a small folder at 4,000 keys a second, and still sees a change within a second.
    public TimeSpan Interval => TimeSpan.FromMilliseconds(Math.Min(650, _known.Values.Count / 4));

    public ViewParts Part => _map.Part;

    public bool IsLoading => _parted?.IsLoading == true;

    public WatchStatus Status => _watch.Status;

    public IEnumerable<RoutingProblem> Problems =>
        FeedProblems.Of(_map.Name, _watch.Status, _guard.Doubt).Concat(_reader.Problems.Select(RoutingProblem.Other));

    /// <summary>
    /// The Consul index of the last answer whose content had changed. Other answers must not update this value, or there would be an endless loop: (1) The
    /// proxy writes each new value to a Consul key. (2) Any write changes the index of every empty folder. (3) So the next answer brings a new index, and the
    /// proxy writes again.
    /// </summary>
    public ulong Applied => Volatile.Read(ref _applied);

    /// <inheritdoc cref="Membership.ProxyDocument.Heard"/>
    public ulong? Heard => Volatile.Read(ref _heard) is > 0 and var heard ? heard : null;

    private bool IsRouting => Part is ViewParts.Pins or ViewParts.Domains;

    public void Seed(RoutingSnapshot saved)
    {
        // Files from before there were locks have none.
        var texts = saved.Maps.GetValueOrDefault(_map.Name);
        if (texts is null && Part != ViewParts.None)
        {
            throw new InvalidDataException($"the {_map.Name} are missing");
        }

        var values = new Dictionary<string, T>(texts?.Count ?? 0, StringComparer.Ordinal);
        var parsed = new Dictionary<string, T>(StringComparer.Ordinal);
        foreach (var (name, text) in texts ?? [])
        {
            if (text is null || _map.NameProblem(name) is not null
                || !(parsed.TryGetValue(text, out var value) || _map.Parse(Encoding.UTF8.GetBytes(text), out value, out _)))
            {
                throw new InvalidDataException($"{PrintableText.Of(_folder + name)} is damaged");
            }

            values[name] = parsed[text] = value;
        }

        _known = new FolderContent<T>(values, saved.Unreadable.GetValueOrDefault(_map.Name) ?? []);
        _rewind.Newest = saved.Indexes.GetValueOrDefault(_map.Name);
    }

    public RoutingView FillIn(RoutingView view) => Apply(view, Volatile.Read(ref _known));

    public void Save(RoutingSnapshot saved)
    {
        // The index is read first. A saved index that is newer than the saved values would look like a restore.
        saved.Indexes[_map.Name] = _rewind.Newest;
        var content = Volatile.Read(ref _known);
        var texts = saved.Maps[_map.Name] = new(content.Values.Count);
        foreach (var (name, value) in content.Values)
        {
            texts[name] = _map.Write(value);
        }

        saved.Unreadable[_map.Name] = content.Unreadable.ToDictionary();
    }

    public void Borrow(IFeed lender) => _borrowed = ((KvMapFeed<T>)lender)._shared;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (_borrowed is not null)
        {
            await _borrowed.FollowAsync(
                _context.Consul.Kv, _context.Time, next => Publish(next, _known.Differences(next)), cancellationToken);
        }

        await _watch.RunAsync(cancellationToken);
        _shared.Withdraw();
    }

    public void FellBehind()
    {
        _parted?.IsLoading = false;
        _shared.Withdraw();
    }

    /// <summary>If the folder is read in parts, the answer has no keys, and its index only counts the answers.</summary>
    public async Task<ConsulAnswer<IReadOnlyList<KvPair>>> ReadAsync(ConsulQuery query, CancellationToken cancellationToken)
    {
        _change = null;
        if (_parted is null)
        {
            return await _context.Consul.Kv.ListAsync(_folder, query, cancellationToken);
        }

        try
        {
            if (query.Index == 0)
            {
                _change = await _parted.ReadAllAsync(_known, cancellationToken);
            }
            else if (_parted.Heard is not null)
            {
                _change = await _parted.ReadChangesAsync(_known, cancellationToken);
            }

            return _change is null ? await _context.Consul.Kv.ListAsync(_folder, query, cancellationToken) : new([], query.Index + 1);
        }
        catch (ConsulException failure) when (_parted.TryListFirst(failure, _loaded) && failure.IsTooLarge)
        {
            _parted.IsLoading = true;
            var answer = await ReadAsync(default, cancellationToken);
            return _change is null ? answer : answer with { Index = query.Index + 1 };
        }
    }

    public async ValueTask<WatchVerdict> TakeAsync(ConsulAnswer<IReadOnlyList<KvPair>> answer, CancellationToken cancellationToken)
    {
        var verdict = await (_change is { } change ? TakePartsAsync(change, cancellationToken) : TakeWholeAsync(_large.Whole(answer), cancellationToken));
        _change = null;
        _parted?.IsLoading = false;
        return verdict == WatchVerdict.Believed && _parted?.IsOutgrown(_known.Values.Count) == true ? WatchVerdict.BelievedOnce : verdict;
    }

    public async Task<IEnumerable<LostKey>> FindLostAsync(CancellationToken cancellationToken)
    {
        var known = Volatile.Read(ref _known);
        var lost = known.Values.Keys.ToHashSet(StringComparer.Ordinal);
        var reader = new FolderReader<T>(_map, _folder, NullLogger.Instance);
        await _large.ReadAsync(isLarge: lost.Count > FolderPlan.LargestPart, Take, cancellationToken);
        return lost.Select(name => new LostKey(_folder + name, Encoding.UTF8.GetBytes(_map.Write(known.Values[name]))));

        void Take(IReadOnlyList<KvPair> pairs)
        {
            var read = reader.Read(pairs, known);
            lost.ExceptWith(read.Names.Where(name => !IsOverwritten(name, known, read)));
        }
    }

    private async ValueTask<WatchVerdict> TakePartsAsync(PartsChange<T> change, CancellationToken stop)
    {
        if (_parted!.Heard is not { } heard)
        {
            return WatchVerdict.BelievedOnce;
        }

        var (next, changed) = (change.Next, change.Changed);
        _rewind.See(change.HasGoneBack || change.Oldest <= _rewind.Newest ? 0 : heard);
        var lost = Unexpected(changed.Where(name => _known.Has(name) && !next.Has(name)));
        if (lost.Count == 0)
        {
            _guard.Reset();
        }

        if ((lost.Count > 0 && !await _guard.BelievesAsync(ProbeKey(lost), lost.Count, nothingLeft: false, stop))
            || (changed.Exists(name => IsOverwritten(name, _known, next)) && !await _guard.BelievesChangeAsync(stop)))
        {
            return WatchVerdict.Doubted;
        }

        // Parts arrive in any order, so an old key alone does not prove a restore.
        var isOlder = changed.Count > 0 && await _rewind.CheckAsync(hasChanged: true, [], stop);
        _reader.AllProblems = change.Problems;
        Share(next, heard);
        Publish(next, changed);
        _rewind.Take(change.Newest, isOlder);
        _taken = (-1, change.Newest);
        Volatile.Write(ref _applied, _parted.Complete);
        Volatile.Write(ref _heard, heard);
        await _rewind.MarkAsync(stop);
        return isOlder ? WatchVerdict.BelievedOnce : WatchVerdict.Believed;
    }

    private async ValueTask<WatchVerdict> TakeWholeAsync(ConsulAnswer<IReadOnlyList<KvPair>> answer, CancellationToken cancellationToken)
    {
        _rewind.See(answer.Index);
        var nothingLeft = answer.Value.Count == 0;
        var lost = Lost(answer.Value);
        var isSuspect = nothingLeft && !(lost.Count >= DisappearanceGuard.Many && await WasEmptiedAsync(cancellationToken));
        if (lost.Count == 0 && !nothingLeft)
        {
            _guard.Reset();
        }
        else if (!await _guard.BelievesAsync(ProbeKey(lost), lost.Count, isSuspect, cancellationToken))
        {
            if (_map.IsUrgent)
            {
                var all = _known.Values.UnionBy(_reader.Read(answer.Value, _known).Values, entry => entry.Key).ToDictionary(StringComparer.Ordinal);
                Publish(_known with { Values = all }, _known.Differences(_known with { Values = all }));
            }

            return WatchVerdict.Doubted;
        }

        var next = _reader.Read(answer.Value, _known);
        var changed = _known.Differences(next);
        if (changed.Exists(name => IsOverwritten(name, _known, next)) && !await _guard.BelievesChangeAsync(cancellationToken))
        {
            return WatchVerdict.Doubted;
        }

        var isOlder = await _rewind.CheckAsync(IsRouting && changed.Count > 0, IndexesOf(changed, answer.Value), cancellationToken);

        // Shared first, so that a proxy that is ready has something to offer.
        Share(next, answer.Index);
        Publish(next, changed);
        var content = (answer.Value.Count, Newest: nothingLeft ? 0 : answer.Value.Max(pair => pair.ModifyIndex));
        _rewind.Take(content.Newest, isOlder);
        if (content != _taken)
        {
            _taken = content;
            Volatile.Write(ref _applied, Math.Max(answer.Index, content.Newest));
        }

        Volatile.Write(ref _heard, 0);
        await _rewind.MarkAsync(cancellationToken);
        return WatchVerdict.Believed;
    }

    // Several spellings of a key may have one name. The newest of them is the one that has changed.
    private IEnumerable<ulong> IndexesOf(List<string> names, IReadOnlyList<KvPair> pairs)
    {
        var wanted = names.ToHashSet(StringComparer.Ordinal);
        return wanted.Count == 0 || _rewind.Newest == 0
            ? []
            : pairs.Where(pair => wanted.Contains(_reader.NameOf(pair) ?? "")).GroupBy(_reader.NameOf).Select(same => same.Max(pair => pair.ModifyIndex));
    }

    private void Share(FolderContent<T> content, ulong index)
    {
        var mayHaveOldValues = _map.KeepsLastGood && _reader.Problems.Any();
        if (mayHaveOldValues)
        {
            _shared.Withdraw();
        }
        else
        {
            _shared.Offer(content, index);
        }
    }

    // True if a command has deleted the last pins, after all that this proxy knows were written.
    private async Task<bool> WasEmptiedAsync(CancellationToken stop) => Part == ViewParts.Pins
        && (await _context.Consul.Kv.GetAsync(new ConsulKeys(_context.Prefix).Unpinned, default, stop)).Value?.ModifyIndex > (_taken?.Newest ?? 0);

    private bool IsOverwritten(string name, FolderContent<T> known, FolderContent<T> next) =>
        !_map.IsUrgent && known.Values.TryGetValue(name, out var before) && next.Values.TryGetValue(name, out var now) && !before.Equals(now);

    private void Publish(FolderContent<T> next, List<string> changed)
    {
        if (!_loaded || changed.Count > 0)
        {
            var moved = !_loaded ? RouteChange.Anybody : _map.Moves(changed);
            Volatile.Write(ref _known, next);

            // If publishing fails, the next answer must be published although it brings no change.
            _loaded = false;
            _context.Router.Publish(view => Apply(view, next), moved);
            _loaded = true;
        }
    }

    private RoutingView Apply(RoutingView view, FolderContent<T> content) => _map.Apply(view, content) with { Loaded = view.Loaded | _map.Part };

    private List<string> Lost(IReadOnlyList<KvPair> pairs)
    {
        var present = pairs.Select(_reader.NameOf).ToHashSet(StringComparer.Ordinal);
        return Unexpected(_known.Names.Where(name => !present.Contains(name)));
    }

    // A pin that this proxy has just found needless was removed on purpose.
    private List<string> Unexpected(IEnumerable<string> gone) => [.. gone.Where(name => !(Part == ViewParts.Pins && _context.Router.Homes.Has(name)))];

    // Chooses one of the keys that have disappeared. DisappearanceGuard tries to read it, to test the token's rights. Some keys can be written in a transaction
    // but not read by URL, and these are skipped.
    private string ProbeKey(List<string> lost) => _folder + (lost.Find(name => ConsulKey.Problem(_folder + name) is null) ?? ProbeName);
}
