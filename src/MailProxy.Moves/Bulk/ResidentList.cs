using System.Collections.Concurrent;
using MailProxy.Directory;

namespace MailProxy.Moves.Bulk;

/// <summary>
/// Lists the users whose mail is at a store. A reference store knows them. For any other store, the names come from the operator's file, from doveadm, or from
/// the directory, and the routes say who of them lives there.
/// </summary>
internal sealed class ResidentList(MoveContext context, string? file)
{
    private const int PageUsers = 1_000;

    // Sixteen simultaneous look-ups are fast enough for a slow directory, and do not overload it.
    private const int LookUpsAtOnce = 16;

    // The directory's answers are cached, because a command lists the same users many times.
    private readonly ConcurrentDictionary<string, (string? Home, string? Problem)> _known = new(StringComparer.Ordinal);

    // The names that each Dovecot had when this command first asked.
    private readonly ConcurrentDictionary<string, HashSet<string>> _first = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, KnownNames> _names = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _moved = new(StringComparer.Ordinal);

    /// <summary>True if the stores list their users, false if the operator gave a file.</summary>
    public bool AsksStores => file is null;

    /// <summary>Lists every user at one store.</summary>
    /// <param name="isWanted">Null for all users.</param>
    public async Task<IReadOnlyList<Resident>> ReadAsync(string store, bool withSizes, CancellationToken stop, Func<string, bool>? isWanted = null)
    {
        var node = NodeOf(store);
        if (file is null && StoreKinds.Of(node) == StoreKind.Reference)
        {
            return await DescribeAsync((await ListAsync(store, withSizes, stop)).FindAll(user => isWanted?.Invoke(user.User) != false), store, stop);
        }

        var homes = file is null ? await context.Foreign.ListUsersAsync(context, node, stop) : null;
        var names = homes ?? (file is not null ? await ReadFileAsync(file, stop) : await context.ListDirectoryAsync(stop) ?? throw new MoveException(
            $"Neither {store} nor the directory can list users. Give --users FILE, or for a Dovecot set up doveadm (docs/dovecot.md). Nothing was changed."));
        NamesOf(store).Add(names);
        var first = homes is null ? null : _first.GetOrAdd(store, _ => [.. homes]);
        var all = await DescribeAsync([.. names.Where(name => isWanted?.Invoke(name) != false).Select(name => new StoreUser(name, 0, 0))], store, stop);

        // Users who live elsewhere are left out, unless they got their first mail here while this command ran. This command's own routes may lag behind.
        var residents = all.Where(one => !_moved.ContainsKey(one.User) && (one.Decision.StoreId == store || first?.Contains(one.User) == false)).ToList();
        var weighed = withSizes ? await context.Foreign.WeighAsync(context, node, [.. residents.Select(one => one.User)], stop) : null;
        var sizes = (weighed ?? []).ToDictionary(user => user.User);
        return [.. residents.Select(one => sizes.GetValueOrDefault(one.User) is { } size ? one with { Messages = size.Messages, Octets = size.Octets } : one)];
    }

    /// <summary>Returns the users in some slots whom a store has listed earlier. Their homes are looked up again: one may have been written since.</summary>
    public async Task<IReadOnlyList<Resident>> RecallAsync(string store, IEnumerable<int> slots, int slotCount, CancellationToken stop)
    {
        var users = NamesOf(store).InSlots(slots, slotCount).Select(name => new StoreUser(name, 0, 0)).ToList();
        users.ForEach(user => _known.TryRemove(user.User, out _));
        return await DescribeAsync(users, store, stop);
    }

    /// <summary>Lists a store's users in some slots. A reference store sends only those who are new since its last list.</summary>
    public async Task<IReadOnlyList<Resident>> ReadSlotsAsync(string store, IReadOnlyCollection<int> slots, int slotCount, CancellationToken stop)
    {
        if (StoreKinds.Of(NodeOf(store)) != StoreKind.Reference)
        {
            return await ReadAsync(store, withSizes: false, stop, name => slots.Contains(SlotHash.SlotOf(name, slotCount)));
        }

        await ListAsync(store, withSizes: false, stop, NamesOf(store).Mark ?? "");
        return await DescribeAsync([.. NamesOf(store).InSlots(slots, slotCount).Select(name => new StoreUser(name, 0, 0))], store, stop);
    }

    public void NoteMoved(string user)
    {
        _moved[user] = true;
        _known.TryRemove(user, out _);
    }

    /// <summary>Asks a store for the maximum number of users whose mail it can fetch at the same time.</summary>
    public async Task<int> MaxPullsAsync(string store, CancellationToken stop) =>
        StoreKinds.Of(NodeOf(store)) == StoreKind.Reference ? (await PageAsync(store, "", 1, withSizes: false, "", stop)).MaxPulls : int.MaxValue;

    private KnownNames NamesOf(string store) => _names.GetOrAdd(store, _ => new());

    private StoreNode NodeOf(string store) => context.NodeOf(store) ?? throw new MoveException($"Consul lists no store {store} any more.");

    private async Task<List<Resident>> DescribeAsync(List<StoreUser> users, string store, CancellationToken stop)
    {
        await Parallel.ForEachAsync(
            users.Where(user => !_known.ContainsKey(user.User)),
            new ParallelOptions { MaxDegreeOfParallelism = LookUpsAtOnce, CancellationToken = stop },
            async (user, cancel) => _known[user.User] = Judge(user.User, await context.LookUpAsync(user.User, cancel)));
        return [.. users.Select(user => Describe(user, store))];
    }

    private static (string? Home, string? Problem) Judge(string user, LookupResult found) => found switch
    {
        { Outcome: LookupOutcome.Found } when found.Users.FirstOrDefault(named => named.Name == user) is { } one =>
            (string.IsNullOrEmpty(one.Home) ? null : one.Home, ConsulKey.Problem(user)),
        { Outcome: LookupOutcome.Found } => (null, "this name is an alias in the directory for other addresses. If it is a user too, add the user to the alias"),
        _ => (null, "the directory does not know this user, so nobody can read this mail. Move or delete it by hand"),
    };

    private Resident Describe(StoreUser user, string store)
    {
        var (home, problem) = _known[user.User];
        var decision = context.Router.Route(user.User, home);
        if (problem is null && decision.StoreId != store)
        {
            problem = $"the mail is here, but the user is routed to {decision.StoreId ?? "no store"} ({decision.Detail}): compare the mail at both, then correct the route";
        }
        else if (problem is null && decision is { Outcome: RouteOutcome.Held, Move: null })
        {
            problem = $"on hold, but not by a move ({decision.Detail}): end the hold first";
        }

        return new Resident(user.User, store, decision, home, problem) { Messages = user.Messages, Octets = user.Octets };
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

    public static async Task<IEnumerable<string>> ReadFileAsync(string file, CancellationToken stop)
    {
        try
        {
            return
            [
                .. (await File.ReadAllLinesAsync(file, stop)).Select(line => line.Trim()).Where(line => line.Length > 0 && line[0] != '#')
                    .Select(line => line.ToLowerInvariant()).Distinct(StringComparer.Ordinal),
            ];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new MoveException($"{file} cannot be read: {exception.Message}", exception);
        }
    }
}
