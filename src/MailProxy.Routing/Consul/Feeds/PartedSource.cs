namespace MailProxy.Routing.Consul.Feeds;

/// <summary>Decides whether a folder is read whole or in parts, and reads the parts. Not thread-safe.</summary>
internal sealed class PartedSource<T>(KvMap<T> map, string name, FeedContext context)
    where T : notnull
{
    // A part may grow by a quarter before a change brings more than a twentieth of all keys.
    private const int Share = 25;

    private readonly LargeFolder _folder = new(context.Consul, name);
    private FolderParts<T>? _parts;
    private (int Count, int Largest) _planned;
    private bool _mustList;
    private bool _hasListed;
    private volatile bool _isLoading;

    /// <summary>The index up to which all changes were read, when the parts were last read together.</summary>
    public ulong Complete { get; private set; }

    /// <summary>Null while the folder is read whole.</summary>
    public ulong? Heard => _parts is null ? null : Math.Max(Complete, _parts.Heard);

    /// <summary>Becomes true when Consul has shown that it has many keys. The caller resets it.</summary>
    public bool IsLoading
    {
        get => _isLoading;
        set => _isLoading = value;
    }

    private PartWatches Watches => field ??= new(_folder, context);

    /// <summary>True if the folder has changed so much that it should be divided anew, or no longer.</summary>
    public bool IsOutgrown(int count) => _parts is null
        ? count > context.Watch.PartsAbove && context.IsProxy()
        : count < Math.Max(_planned.Count / 2, context.Watch.PartsAbove * 3 / 4) || _parts.Largest > 1.25 * Math.Max(_planned.Largest, Wanted(count));

    /// <summary>Returns true if the failure may come from the folder's size, and the next reading now begins with the names, as the last did not.</summary>
    public bool TryListFirst(ConsulException failure, bool isLoaded) =>
        _mustList = !_hasListed && (failure.IsTooLarge || (failure.Fault == ConsulFault.Timeout && !isLoaded));

    /// <summary>Returns null if the folder is to be read whole.</summary>
    public async Task<PartsChange<T>?> ReadAllAsync(FolderContent<T> known, CancellationToken stop)
    {
        (_parts, _hasListed, _mustList) = (null, _mustList, false);
        if ((known.Values.Count <= context.Watch.PartsAbove && !_hasListed) || await PlanAsync(known, stop) is not { } plan)
        {
            return null;
        }

        var parts = new FolderParts<T>(map, name, known, context.Logger);
        Complete = await Watches.ReadAllAsync(plan, parts.Take, stop);
        (_parts, _planned) = (parts.Count == 0 ? null : parts, (parts.Count, parts.Largest));
        return _parts?.Finish();
    }

    /// <summary>Waits for a change. Afterwards, <see cref="Heard"/> is null if the folder is to be read whole.</summary>
    public async Task<PartsChange<T>> ReadChangesAsync(FolderContent<T> known, CancellationToken stop)
    {
        _hasListed = false;
        var change = await Watches.ReadChangesAsync(_parts!.Take, stop) ? _parts.Finish() : null;

        // If all keys vanish at once, the feed must see that, and not one part after the other.
        return change is null || (change.HasGoneBack && !(await _folder.LookAsync(stop)).Value) ? await ReadAllAsync(known, stop) ?? new(known, []) : change;
    }

    private int Wanted(int count) => Math.Clamp(count / Share, context.Watch.PartsAbove / 10, FolderPlan.LargestPart);

    private async Task<FolderPlan?> PlanAsync(FolderContent<T> known, CancellationToken stop)
    {
        if (!_hasListed)
        {
            IsLoading = (await _folder.LookAsync(stop)).Value;
            return IsLoading ? FolderPlan.Of(known.Names, 0, Wanted(known.Values.Count)) : null;
        }

        var keys = await _folder.KeysAsync(stop);
        IsLoading = true;
        return keys.Count > context.Watch.PartsAbove ? FolderPlan.Of(keys, name.Length, Wanted(keys.Count)) : null;
    }
}
