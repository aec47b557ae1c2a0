using System.Collections.Concurrent;

namespace MailProxy.Moves.Bulk;

/// <summary>
/// Lists the users whose mail is at a store. A reference store knows them. For any other store, the names come from the operator's file or from
/// <see cref="ForeignRoll"/>, and the routes say who of them lives there.
/// </summary>
/// <param name="finder">Given by commands that change routes, so that stores are asked about users whom they do not list.</param>
internal sealed class ResidentList(MoveContext context, string? file, MailFinder? finder = null)
{
    private const int PageUsers = 1_000;

    private readonly ResidentJudge _judge = new(context);
    private readonly ConcurrentDictionary<string, ForeignRoll> _foreign = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, KnownNames> _names = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _moved = new(StringComparer.Ordinal);
    private ListedUsers? _file;

    /// <summary>True if the stores list their users, false if the operator gave a file.</summary>
    public bool AsksStores => file is null;

    /// <summary>Lists every user at one store.</summary>
    /// <param name="isWanted">Null for all users.</param>
    public async Task<IReadOnlyList<Resident>> ReadAsync(string store, bool withSizes, CancellationToken stop, Func<string, bool>? isWanted = null) =>
        (await CallAsync(store, withSizes, isWanted, stop)).Residents;

    /// <summary>The same, with what is needed to judge the list.</summary>
    public async Task<Roll> CallAsync(string store, bool withSizes, Func<string, bool>? isWanted, CancellationToken stop)
    {
        var node = NodeOf(store);
        isWanted ??= _ => true;
        if (file is null && StoreKinds.Of(node) == StoreKind.Reference)
        {
            var users = (await ListAsync(store, withSizes, stop)).FindAll(user => isWanted(user.User));
            var all = WithSizes(await _judge.DescribeAsync(users.Select(user => user.User), store, stop), users);
            return new(all, all.FindAll(user => !user.IsRoutedHere));
        }

        var roll = Unmoved(file is null ? await ForeignOf(store).ReadAsync(node, isWanted, isRepeat: false, stop) : await ReadFileAsync(store, isWanted, stop));
        NamesOf(store).Add(roll.Residents.Select(user => user.User));

        // A slot that another command gives to this store may bring some of these.
        NamesOf(store).Add(roll.Elsewhere.Where(user => user.IsKnown && (file is not null || roll.Listed.Contains(user.User))).Select(user => user.User));
        var sizes = withSizes ? await context.Foreign.WeighAsync(context, node, [.. roll.Residents.Select(user => user.User)], stop) : null;
        return roll with { Residents = WithSizes(roll.Residents, sizes ?? []) };
    }

    /// <summary>Returns the users in some slots whom a store has listed earlier. Their homes are looked up again: one may have been written since.</summary>
    public async Task<IReadOnlyList<Resident>> RecallAsync(string store, IEnumerable<int> slots, int slotCount, CancellationToken stop)
    {
        var users = NamesOf(store).InSlots(slots, slotCount).ToList();
        users.ForEach(_judge.Forget);
        return await _judge.DescribeAsync(users, store, stop);
    }

    /// <summary>Lists a store's users in some slots. A reference store sends only those who are new since its last list.</summary>
    public async Task<IReadOnlyList<Resident>> ReadSlotsAsync(string store, IReadOnlyCollection<int> slots, int slotCount, CancellationToken stop)
    {
        var node = NodeOf(store);
        if (StoreKinds.Of(node) != StoreKind.Reference)
        {
            return Unmoved(await ForeignOf(store).ReadAsync(node, name => slots.Contains(SlotHash.SlotOf(name, slotCount)), isRepeat: true, stop)).Residents;
        }

        await ListAsync(store, withSizes: false, stop, NamesOf(store).Mark ?? "");
        return await _judge.DescribeAsync(NamesOf(store).InSlots(slots, slotCount), store, stop);
    }

    public void NoteMoved(string user)
    {
        _moved[user] = true;
        _judge.Forget(user);
    }

    /// <summary>Asks a store for the maximum number of users whose mail it can fetch at the same time.</summary>
    public async Task<int> MaxPullsAsync(string store, CancellationToken stop) =>
        StoreKinds.Of(NodeOf(store)) == StoreKind.Reference ? (await PageAsync(store, "", 1, withSizes: false, "", stop)).MaxPulls : int.MaxValue;

    private static List<Resident> WithSizes(IEnumerable<Resident> residents, IEnumerable<StoreUser> weighed)
    {
        var sizes = weighed.ToLookup(user => user.User);
        return [.. residents.Select(one => sizes[one.User].FirstOrDefault() is { } size ? one with { Messages = size.Messages, Octets = size.Octets } : one)];
    }

    private KnownNames NamesOf(string store) => _names.GetOrAdd(store, _ => new());

    private ForeignRoll ForeignOf(string store) => _foreign.GetOrAdd(store, _ => new(context, _judge, finder));

    private StoreNode NodeOf(string store) => context.NodeOf(store) ?? throw new MoveException($"Consul lists no store {store} any more.");

    private Roll Unmoved(Roll roll) => roll with
    {
        Residents = [.. roll.Residents.Where(user => !_moved.ContainsKey(user.User))],
        Elsewhere = [.. roll.Elsewhere.Where(user => !_moved.ContainsKey(user.User))],
    };

    // The file is read once, because it may be a pipe.
    private async Task<Roll> ReadFileAsync(string store, Func<string, bool> isWanted, CancellationToken stop)
    {
        _file ??= await ListedUsers.ReadAsync(file!, _judge, stop);
        var all = await _judge.DescribeAsync(_file.Users.Where(isWanted), store, stop);
        return new(all.FindAll(user => user.IsRoutedHere), all.FindAll(user => !user.IsRoutedHere)) { Gap = _file.Gap };
    }

    private async Task<List<StoreUser>> ListAsync(string store, bool withSizes, CancellationToken stop, string since = "")
    {
        var page = await PageAsync(store, "", PageUsers, withSizes, since, stop);
        var (users, mark) = (page.Users.ToList(), page.Mark);
        while (!page.IsLast && page.Users.Count > 0)
        {
            page = await PageAsync(store, users[^1].User, PageUsers, withSizes, "", stop);
            users.AddRange(page.Users);
        }

        NamesOf(store).Add(users.Select(user => user.User));
        NamesOf(store).Mark = mark;
        return users;
    }

    private Task<StoreUserPage> PageAsync(string store, string after, int limit, bool withSizes, string since, CancellationToken stop) =>
        context.Clients.AskAsync(NodeOf(store), client => client.ListUsersAsync(after, limit, withSizes, stop, since));
}
