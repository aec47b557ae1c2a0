namespace MailProxy.Moves.Ledger;

/// <summary>
/// Reads, writes and deletes the pins of many users. A pin is a key in Consul that names the store of one user. A pin that somebody else has just changed is
/// neither overwritten nor deleted.
/// </summary>
internal sealed class PinLedger(RetryingConsul consul)
{
    /// <summary>Reads every valid pin, by user name.</summary>
    public async Task<IReadOnlyDictionary<string, PinEntry>> ListAsync(CancellationToken cancellationToken)
    {
        var entries = new Dictionary<string, PinEntry>(StringComparer.Ordinal);
        var folder = new Routing.Consul.Feeds.LargeFolder(consul.Client, consul.Keys.Pins);
        await consul.RunAsync(
            () =>
            {
                entries.Clear();
                return folder.ReadAsync(consul.PinCount() > Routing.Consul.Feeds.FolderPlan.LargestPart, pairs => Add(pairs, entries), cancellationToken);
            },
            cancellationToken);
        return entries;
    }

    /// <summary>
    /// Writes a pin for each listed user who has none. The pin names the user's current store and the new store:
    /// <c>{"store":"store-1","state":"active","moving":"store-3"}</c>. Returns the Consul index of the newest pin. A proxy that has read the pins up to this
    /// index knows the pins of all listed users.
    /// </summary>
    /// <exception cref="MoveException">A user still has no valid pin.</exception>
    public async Task<ulong> PlanAsync(IReadOnlyCollection<PlannedUser> users, CancellationToken cancellationToken)
    {
        foreach (var batch in users.Chunk(IConsulTxn.MaxOperations))
        {
            var operations = batch.Select(Create).ToList();
            if (!await consul.RunAsync(() => TryApplyAsync(operations, cancellationToken), cancellationToken))
            {
                // One of the users already has a pin, so Consul refused the whole batch. The pins are therefore written one by one.
                foreach (var operation in operations)
                {
                    await consul.RunAsync(() => TryApplyAsync([operation], cancellationToken), cancellationToken);
                }
            }
        }

        var entries = await ListAsync(cancellationToken);
        if (users.FirstOrDefault(user => !entries.ContainsKey(user.User)) is { } missing)
        {
            throw new MoveException(
                $"{missing.User} has no valid pin ({consul.Keys.Pin(missing.User)}), so no slot was moved: the user would find an empty mailbox. The pin may have been deleted meanwhile, it may not be valid, or this token may not read {consul.Keys.Pins}.");
        }

        return entries.Count == 0 ? 0 : entries.Values.Max(entry => entry.Index);
    }

    /// <summary>True if a pin's key is written as the proxies compare it. They accept other spellings too.</summary>
    public static bool IsCanonical(string user) => string.Equals(user, Canonical(user), StringComparison.Ordinal);

    public static string Canonical(string name) => name.TrimEnd('/').Trim().ToLowerInvariant();

    /// <summary>Reads the valid pins of some users.</summary>
    public async Task<IReadOnlyDictionary<string, PinEntry>> ReadAsync(IReadOnlyCollection<string> users, CancellationToken stop)
    {
        var entries = new Dictionary<string, PinEntry>(StringComparer.Ordinal);
        foreach (var some in users.Chunk(IConsulTxn.MaxOperations))
        {
            // The verb "get" would fail for a missing key. "get-tree" also brings longer keys, which do no harm.
            List<TxnKvOperation> operations = [.. some.Select(user => new TxnKvOperation { Verb = "get-tree", Key = consul.Keys.Pin(user) })];
            Add((await consul.RunAsync(() => consul.Client.Txn.ApplyAsync(operations, stop), stop)).Results?.Select(one => one.Kv) ?? [], entries);
        }

        return entries;
    }

    /// <summary>Lists the users who have a key in another spelling, such as capital letters. It would apply if their own key were deleted.</summary>
    public async Task<IReadOnlySet<string>> TwinsAsync(CancellationToken stop) =>
        (await consul.RunAsync(() => consul.Client.Kv.KeysAsync(consul.Keys.Pins, default, stop), stop)).Value.Select(key => key[consul.Keys.Pins.Length..])
            .SelectMany(name => new[] { IsCanonical(name) ? null : Canonical(name), DomainForm.OtherName(Canonical(name)) }).OfType<string>()
            .ToHashSet(StringComparer.Ordinal);

    /// <summary>Deletes the pins that have not changed since they were read. Returns the users of the others.</summary>
    public async Task<IReadOnlyCollection<string>> DropAsync(IReadOnlyCollection<KeyValuePair<string, PinEntry>> pins, CancellationToken cancellationToken)
    {
        var changed = new HashSet<string>(StringComparer.Ordinal);
        await (pins.Count == 0 ? Task.CompletedTask : AnnounceIfLastAsync([.. pins.Select(pin => consul.Keys.Pin(pin.Key))], cancellationToken));
        foreach (var batch in pins.Chunk(IConsulTxn.MaxOperations))
        {
            var operations = batch.Select(pin => new TxnKvOperation { Verb = "delete-cas", Key = consul.Keys.Pin(pin.Key), Index = pin.Value.Index }).ToList();
            if (await consul.RunAsync(() => TryApplyAsync(operations, cancellationToken), cancellationToken))
            {
                continue;
            }

            foreach (var (pin, operation) in batch.Zip(operations))
            {
                changed.UnionWith(await consul.RunAsync(() => TryApplyAsync([operation], cancellationToken), cancellationToken) ? [] : [pin.Key]);
            }
        }

        return changed;
    }

    /// <summary>Changes the pin of one user. If somebody else changes the pin at the same time, this method reads the pin again and retries.</summary>
    /// <param name="change">Receives the current pin, or null if the user has none. Returns the new pin, or null to delete it.</param>
    public async Task ChangeAsync(string user, Func<Pin?, Pin?> change, CancellationToken cancellationToken)
    {
        var isDone = false;
        while (!isDone)
        {
            var pair = await consul.GetAsync(consul.Keys.Pin(user), cancellationToken);
            Pin? pin = null;
            if (pair is not null && !PinParser.TryParse(pair.Value, out pin, out var problem))
            {
                throw new MoveException($"{pair.Key} cannot be read: {problem}. Correct or delete it first.");
            }

            var (next, index) = (change(pin), pair?.ModifyIndex ?? 0);
            var operation = next is null
                ? new TxnKvOperation { Verb = "delete-cas", Key = consul.Keys.Pin(user), Index = index }
                : new TxnKvOperation { Verb = "cas", Key = consul.Keys.Pin(user), Value = PinParser.Write(next), Index = index };
            isDone = (next is null && pair is null) || await consul.RunAsync(() => TryApplyAsync([operation], cancellationToken), cancellationToken);
        }

        await consul.AnnouncePinAsync(user, cancellationToken);
    }

    /// <summary>Writes a pin, unless the user's pin is not <paramref name="expected"/> any more.</summary>
    public async Task<bool> TryReplaceAsync(string user, Pin? expected, Pin next, CancellationToken stop)
    {
        var pair = await consul.GetAsync(consul.Keys.Pin(user), stop);
        Pin? pin = null;
        if ((pair is not null && !PinParser.TryParse(pair.Value, out pin, out _)) || pin != expected)
        {
            return false;
        }

        var operation = new TxnKvOperation { Verb = "cas", Key = consul.Keys.Pin(user), Value = PinParser.Write(next), Index = pair?.ModifyIndex ?? 0 };
        var isWritten = await consul.RunAsync(() => TryApplyAsync([operation], stop), stop);
        await consul.AnnouncePinAsync(user, stop);
        return isWritten;
    }

    // Proxies keep their pins for a while if all disappear at once, unless they are told that this is meant.
    private async Task AnnounceIfLastAsync(HashSet<string> keys, CancellationToken stop)
    {
        if (keys.IsSupersetOf((await consul.RunAsync(() => consul.Client.Kv.KeysAsync(consul.Keys.Pins, default, stop), stop)).Value))
        {
            var now = System.Text.Encoding.ASCII.GetBytes(consul.Time.GetUtcNow().ToString("u", System.Globalization.CultureInfo.InvariantCulture));
            await consul.RunAsync(() => consul.Client.Kv.PutAsync(consul.Keys.Unpinned, now, stop), stop);
        }
    }

    private void Add(IEnumerable<KvPair> pairs, Dictionary<string, PinEntry> entries)
    {
        foreach (var pair in pairs)
        {
            if (PinParser.TryParse(pair.Value, out var pin, out _))
            {
                entries[pair.Key[consul.Keys.Pins.Length..]] = new PinEntry(pin, pair.ModifyIndex);
            }
        }
    }

    private TxnKvOperation Create(PlannedUser user) =>
        new() { Verb = "cas", Key = consul.Keys.Pin(user.User), Value = PinParser.Write(new Pin(user.From, Moving: user.To)), Index = 0 };

    private async Task<bool> TryApplyAsync(IReadOnlyList<TxnKvOperation> operations, CancellationToken cancellationToken) =>
        (await consul.Client.Txn.ApplyAsync(operations, cancellationToken)).Errors is null or { Count: 0 };
}

/// <summary>A user who is to be moved.</summary>
/// <param name="User">The user's canonical name.</param>
internal sealed record PlannedUser(string User, string From, string To);

/// <summary>A user's pin, and the ModifyIndex of its key in Consul.</summary>
internal sealed record PinEntry(Pin Pin, ulong Index)
{
    /// <summary>True if a bulk move wrote this pin and has not moved the user yet.</summary>
    public bool IsPlanned => Pin is { State: PinState.Active, Moving: not null, Move: null };

    /// <summary>True if the pin only names a store: the user is not on hold, and is not being moved.</summary>
    public bool IsPlain => Pin is { State: PinState.Active, Moving: null, Move: null };
}
