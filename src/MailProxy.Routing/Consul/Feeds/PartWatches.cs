namespace MailProxy.Routing.Consul.Feeds;

/// <summary>
/// Watches the pins in parts, so that a change brings only its own part. What no watch covers is read regularly, and when a command names a pin there.
/// After any exception, read all again. Not thread-safe.
/// </summary>
/// <remarks>No query is cancelled before the end of the process, because Consul would go on counting its connection.</remarks>
internal sealed class PartWatches(LargeFolder folder, FeedContext context)
{
    private readonly ConsulKeys _keys = new(context.Prefix);
    private readonly Dictionary<string, (ulong Asked, Task<ulong> Answer)> _watches = new(StringComparer.Ordinal);
    private readonly Dictionary<string, ulong> _indexByPart = new(StringComparer.Ordinal);
    private FolderPlan _plan = new([], [], []);
    private Dictionary<string, ulong> _rung = [];
    private Task<ConsulAnswer<IReadOnlyList<KvPair>>>? _bells;
    private Task _roundDue = Task.CompletedTask;

    /// <summary>Passes on each part. Returns an index up to which they have all changes.</summary>
    public async Task<ulong> ReadAllAsync(FolderPlan plan, PartTaker take, CancellationToken stop)
    {
        _plan = plan;
        _indexByPart.Clear();
        foreach (var (beginning, _) in _watches.Where(watch => watch.Value.Answer.IsCompleted || !plan.Watched.Contains(watch.Key)).ToList())
        {
            _watches.Remove(beginning);
        }

        if (_bells is not { IsCompleted: false })
        {
            Listen(await context.Consul.Kv.ListAsync(_keys.PinBells, default, stop), stop);
        }

        var index = (await folder.LookAsync(stop)).Index;
        foreach (var part in plan.Parts)
        {
            await ReadAsync(part, take, stop);
        }

        await ReadGapsAsync(plan.Forks, take, stop);
        foreach (var beginning in plan.Watched.Concat(_indexByPart.Keys))
        {
            Watch(beginning, index, stop);
        }

        _roundDue = Task.Delay(context.Watch.ReadGapsEvery, context.Time, stop);
        return index;
    }

    /// <summary>Waits for a change, or for a sign of life, and passes on the parts that have changed. Returns false if all must be read again.</summary>
    public async Task<bool> ReadChangesAsync(PartTaker take, CancellationToken stop)
    {
        await Task.WhenAny([.. _watches.Values.Select(watch => watch.Answer), _bells!, _roundDue]);
        var rung = _bells!.IsCompleted ? Listen(await _bells, stop) : [];
        if (rung.Exists(bell => bell.Key == _keys.AllPinsBell))
        {
            return false;
        }

        foreach (var (beginning, (asked, answer)) in _watches.Where(watch => watch.Value.Answer.IsCompleted).ToList())
        {
            var index = await answer;
            if (index != asked)
            {
                await RefreshAsync(one => one.StartsWith(beginning, StringComparison.Ordinal), (beginning, index), take, stop);
            }

            _watches.Remove(beginning);
            Watch(beginning, index, stop);
        }

        if (_roundDue.IsCompleted || rung.Exists(bell => !IsWatched(_plan.BeginningOf(Encoding.UTF8.GetString(bell.Value ?? []).Split(' ', 2)[^1]))))
        {
            _roundDue = Task.Delay(context.Watch.ReadGapsEvery, context.Time, stop);
            await RefreshAsync(one => !IsWatched(one), default, take, stop);
            foreach (var (part, index) in _indexByPart)
            {
                Watch(part, index, stop);
            }
        }

        return true;
    }

    private bool IsWatched(string beginning) => _watches.Keys.Any(watched => beginning.StartsWith(watched, StringComparison.Ordinal));

    // Nothing empty is watched, because any write to Consul would end that query.
    private void Watch(string beginning, ulong index, CancellationToken stop)
    {
        if (_watches.Count < FolderPlan.MostWatches && !IsWatched(beginning)
            && _indexByPart.Keys.Any(part => part.StartsWith(beginning, StringComparison.Ordinal)))
        {
            _watches[beginning] = (index, folder.IndexOfAsync(beginning, new(Math.Max(1, index), context.Watch.Wait), stop));
        }
    }

    // Returns the bells that have rung since the last answer.
    private List<KvPair> Listen(ConsulAnswer<IReadOnlyList<KvPair>> answer, CancellationToken stop)
    {
        List<KvPair> rung = [.. answer.Value.Where(bell => _rung.GetValueOrDefault(bell.Key) != bell.ModifyIndex)];
        _rung = answer.Value.ToDictionary(bell => bell.Key, bell => bell.ModifyIndex);
        _bells = context.Consul.Kv.ListAsync(_keys.PinBells, new(Math.Max(1, answer.Index), context.Watch.Wait), stop);
        return rung;
    }

    private async Task RefreshAsync(Func<string, bool> isMeant, (string? Beginning, ulong Index) told, PartTaker take, CancellationToken stop)
    {
        foreach (var (part, index) in _indexByPart.Where(one => isMeant(one.Key)).ToList())
        {
            if (index != (part == told.Beginning ? told.Index : await folder.IndexOfAsync(part, default, stop)))
            {
                await ReadAsync(part, take, stop);
            }
        }

        await ReadGapsAsync([.. _plan.Forks.Where(isMeant)], take, stop);
    }

    // An empty part becomes a gap.
    private async Task ReadAsync(string part, PartTaker take, CancellationToken stop)
    {
        var answer = await folder.ReadPartAsync(part, stop);
        _indexByPart[part] = answer.Index;
        if (answer.Value.Count == 0)
        {
            _indexByPart.Remove(part);
        }

        take(part, answer);
    }

    private async Task ReadGapsAsync(IReadOnlyList<string> forks, PartTaker take, CancellationToken stop)
    {
        foreach (var fork in forks)
        {
            List<KvPair> left = [];
            var found = await folder.ReadGapsAsync(_plan, fork, _indexByPart.Keys, stop);
            foreach (var branch in found.GroupBy(pair => _plan.BeginningOf(pair.Key[_keys.Pins.Length..])))
            {
                if (FolderPlan.IsWatchable(branch.Key))
                {
                    await ReadAsync(branch.Key, take, stop);
                }
                else
                {
                    left.AddRange(branch);
                }
            }

            take($"{fork}\0", new(left, left.Select(pair => pair.ModifyIndex).DefaultIfEmpty().Max()));
        }
    }
}

/// <summary>Gets the keys of a part. For the gaps after a fork, the beginning ends with NUL.</summary>
internal delegate void PartTaker(string beginning, ConsulAnswer<IReadOnlyList<KvPair>> answer);
