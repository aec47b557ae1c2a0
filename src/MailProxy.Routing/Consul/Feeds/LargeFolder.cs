namespace MailProxy.Routing.Consul.Feeds;

/// <summary>Reads a folder that may be too large for one answer. Each method throws <see cref="ConsulException"/> if Consul refuses or does not answer.</summary>
/// <param name="folder">The name of the folder, with a slash at the end.</param>
internal sealed class LargeFolder(IConsulClient consul, string folder)
{
    private const int AtOnce = 8;

    /// <summary>Passes on all keys, some at a time. They are not of one moment.</summary>
    /// <param name="isLarge">True to spare Consul the attempt to send all at once.</param>
    public async Task ReadAsync(bool isLarge, Action<IReadOnlyList<KvPair>> take, CancellationToken stop)
    {
        try
        {
            if (!isLarge)
            {
                take((await consul.Kv.ListAsync(folder, default, stop)).Value);
                return;
            }
        }
        catch (ConsulException exception) when (exception.IsTooLarge)
        {
            await ReadAsync(isLarge: true, take, stop);
            return;
        }

        var plan = FolderPlan.Of(await KeysAsync(stop), folder.Length, FolderPlan.LargestPart);
        foreach (var part in plan.Parts)
        {
            take((await ReadPartAsync(part, stop)).Value);
        }

        foreach (var fork in plan.Forks)
        {
            take(await ReadGapsAsync(plan, fork, plan.Parts, stop));
        }
    }

    public async Task<IReadOnlyList<string>> KeysAsync(CancellationToken stop) => Whole(await consul.Kv.KeysAsync(folder, default, stop)).Value;

    /// <summary>Returns whether the folder has keys, and the index of its last change.</summary>
    public Task<ConsulAnswer<bool>> LookAsync(CancellationToken stop) => consul.Kv.LookAtFolderAsync(folder, stop);

    public async Task<ConsulAnswer<IReadOnlyList<KvPair>>> ReadPartAsync(string part, CancellationToken stop) =>
        Whole(await consul.Kv.ReadPartAsync(folder, part, PartRead.Pairs, default, stop));

    public async Task<ulong> IndexOfAsync(string part, ConsulQuery query, CancellationToken stop) =>
        (await consul.Kv.ReadPartAsync(folder, part, PartRead.Index, query, stop)).Index;

    /// <summary>Returns the keys that go on from a fork into none of these parts. Consul cannot leave a beginning out, so each other one is read.</summary>
    public async Task<IReadOnlyList<KvPair>> ReadGapsAsync(FolderPlan plan, string fork, IEnumerable<string> parts, CancellationToken stop)
    {
        // A transaction takes many beginnings at once, but no half of a character.
        var gaps = plan.BranchesOf(fork).Except(parts).ToLookup(gap => Ascii.IsValid(gap));
        List<Func<Task<IEnumerable<KvPair>>>> reads =
        [
            .. gaps[true].Chunk(IConsulTxn.MaxOperations).Select(some => (Func<Task<IEnumerable<KvPair>>>)(() => ReadTreesAsync(some, stop))),
            .. gaps[false].Select(gap => Read(gap, PartRead.Pairs)),
            .. fork.Length == 0 ? [] : new[] { Read(fork, PartRead.OwnKey) },
        ];
        var found = new ConcurrentBag<IEnumerable<KvPair>>();
        await Parallel.ForEachAsync(reads, new ParallelOptions { MaxDegreeOfParallelism = AtOnce }, async (read, _) => found.Add(await read()));
        return [.. found.SelectMany(pairs => pairs).OrderBy(pair => pair.Key, StringComparer.Ordinal)];

        Func<Task<IEnumerable<KvPair>>> Read(string beginning, PartRead what) =>
            async () => Whole(await consul.Kv.ReadPartAsync(folder, beginning, what, default, stop)).Value;
    }

    /// <summary>Refuses an answer from which the ACL has left keys out.</summary>
    public ConsulAnswer<T> Whole<T>(ConsulAnswer<T> answer) => !answer.IsFiltered ? answer : throw new ConsulException(
        ConsulFault.Denied, $"the token may not read all of {folder}: its policy needs key_prefix \"{folder}\" {{ policy = \"read\" }}");

    private async Task<IEnumerable<KvPair>> ReadTreesAsync(string[] beginnings, CancellationToken stop)
    {
        var answer = await consul.Txn.ApplyAsync([.. beginnings.Select(one => new TxnKvOperation { Verb = "get-tree", Key = folder + one })], stop);
        return answer.Errors is [var error, ..]
            ? throw new ConsulException(ConsulFault.Temporary, $"{folder}: {PrintableText.Of(error.What)}")
            : answer.Results?.Select(result => result.Kv) ?? [];
    }
}
