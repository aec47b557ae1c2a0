using MailProxy.Directory;

namespace MailProxy.Moves.Locating;

/// <summary>Compares one user's route, as Consul and the directory have it now, with what the stores have.</summary>
/// <param name="logins">Where a store that has no other way may be asked by a login.</param>
internal sealed class Locator(MoveContext context, LocateLogins logins)
{
    private BlindSpots? _blindSpots;

    /// <summary>The time limit for one store's answer. A hung doveadm would otherwise take two minutes.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Set-aside files to name beside the stores' mail.</summary>
    public ILookup<string, SetAsideFile> SetAside { get; init; } = Array.Empty<SetAsideFile>().ToLookup(file => file.User);

    public static async Task<ILookup<string, SetAsideFile>> FindSetAsideAsync(MoveContext context, TimeSpan patience, CancellationToken stop)
    {
        var search = await SetAsideSearch.RunAsync(context, context.Router.Stores, patience, stop);
        return search.Files.Select(found => found.File).ToLookup(file => file.User, StringComparer.OrdinalIgnoreCase);
    }

    public static StoreMail NotRegistered(string store) => new(store) { Doubt = $"Consul lists no store {store}. If it exists, register it." };

    public Look LookFor(string user, DirectoryUser? known, string store, string? route) => new(user, known?.Login?.Name ?? user)
    {
        MayLogIn = logins == LocateLogins.Everywhere || (logins == LocateLogins.AtOwnStore && store == route),
    };

    /// <summary>They are read once, because a search needs them for each user.</summary>
    public async Task<BlindSpots> FindBlindSpotsAsync(CancellationToken stop) => _blindSpots ??= await BlindSpots.ReadAsync(context, stop);

    /// <summary>Asks every store about a name or an address. An alias stands for its user, unless mail is hidden under it.</summary>
    public async Task<UserLocation> LocateTypedAsync(string typed, bool pins, CancellationToken stop)
    {
        var name = PinLedger.Canonical(typed);
        var found = await context.LookUpAsync(typed, stop);
        if (found.Outcome != LookupOutcome.Found)
        {
            return await LocateAsync(name, pins, stop);
        }

        var isAlias = !found.Users.Any(user => user.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
        var former = isAlias ? await LocateAsync(name, pins: false, stop) : null;
        if (former is { HasFault: true })
        {
            return former;
        }

        var location = await LocateAsync((await context.FindUserAsync(typed, stop)).Name, pins, stop);
        var hasMergedCopy = former is { Verdict: LocateVerdict.Right } && former.Stores.Any(store => store.HasMail);
        return hasMergedCopy ? location with { Notes = [.. location.Notes ?? [], former!.Sentence] } : location;
    }

    /// <summary>Asks every store.</summary>
    public Task<UserLocation> LocateAsync(string user, bool pins, CancellationToken stop) =>
        LocateAsync(user, [.. context.Router.Stores.Select(store => new StoreMail(store.Id))], pins, stop);

    /// <summary>Asks the routed store, and again those of an earlier look that have answered.</summary>
    /// <param name="pins">True to write a pin if exactly one store has the user's mailbox, and all have answered.</param>
    public async Task<UserLocation> LocateAsync(string user, IReadOnlyList<StoreMail> earlier, bool pins, CancellationToken stop)
    {
        var (sighting, pin) = await SightAsync(user, earlier, stop);
        var location = (sighting.IsInDirectory ? sighting : await WithAliasAsync(sighting, stop)).Judge();

        // A pin with "moving" belongs to a drain or a rebalance that will come to this user.
        if (!pins || location.PinTo is not { } store || pin?.Moving is not null || ConsulKey.NameProblem(user) is not null)
        {
            return location;
        }

        var strays = new StrayBackups(context, TextWriter.Null);
        if (await strays.FindObstacleAsync(user, store, StrayBackups.ShortTimeout, own: null, stop) is { } obstacle)
        {
            return location with { Sentence = $"{location.Sentence} No pin was written. {obstacle}", Commands = [] };
        }

        // A move that has begun since the look has changed the pin.
        if (!await context.Routes.Pins.TryReplaceAsync(user, pin, new(store, pin?.State ?? PinState.Active), stop))
        {
            return (await SightAsync(user, earlier, stop)).Sighting.Judge();
        }

        return (sighting with { Route = store }).Judge() with { Pinned = store };
    }

    /// <summary>Asks every store, and gives no verdict.</summary>
    public async Task<Sighting> SightAsync(string user, CancellationToken stop) =>
        (await SightAsync(user, [.. context.Router.Stores.Select(store => new StoreMail(store.Id))], stop)).Sighting;

    private async Task<(Sighting Sighting, Pin? Pin)> SightAsync(string user, IReadOnlyList<StoreMail> earlier, CancellationToken stop)
    {
        var route = await FreshRoute.FindAsync(context, user, stop);
        var known = await context.RereadAsync(user, stop);
        var moves = await context.Moves.ListAsync(stop);
        var stores = earlier.ToList();
        if (route is not null && !stores.Exists(store => store.Store == route.Store))
        {
            stores.Add(new(route.Store));
        }

        var blindSpots = await FindBlindSpotsAsync(stop);
        stores.RemoveAll(store => blindSpots.LeftOut.Contains(store.Store));
        var answers = await Task.WhenAll(stores.Select(async store =>
        {
            var look = LookFor(user, known, store.Store, route?.Store) with { Server = store.Store == route?.Store ? route.Pin?.Server : null };
            return store.Doubt is null ? await AskAsync(store.Store, look, stop) : store;
        }));
        var sighting = new Sighting(user, route?.Store, WithSetAside(user, answers))
        {
            IsInDirectory = known is not null,
            BlindSpots = blindSpots,
            Move = moves.FirstOrDefault(listing => listing.Move.User == user),
        };
        return (sighting, route?.Pin);
    }

    // A store may open the user's own mailbox under an alias too. It then shows the same under both names.
    private async Task<Sighting> WithAliasAsync(Sighting stranger, CancellationToken stop)
    {
        if ((await context.LookUpAsync(stranger.User, stop)).Users is not [var owner])
        {
            return stranger;
        }

        var route = await FreshRoute.FindAsync(context, owner.Name, stop);
        List<StoreMail> stores = [];
        foreach (var store in stranger.Stores)
        {
            var own = store.HasMail ? await AskAsync(store.Store, LookFor(owner.Name, owner, store.Store, route?.Store), stop) : null;
            var isSame = own is not null && (own.Inbox, own.Live, own.Old, own.Staged) == (store.Inbox, store.Live, store.Old, store.Staged);
            if (!isSame)
            {
                stores.Add(store);
            }
        }

        return stranger with { Stores = stores, AliasOf = owner.Name };
    }

    private async Task<StoreMail> AskAsync(string store, Look look, CancellationToken stop)
    {
        if (context.NodeOf(store) is not { } node)
        {
            return NotRegistered(store);
        }

        using var timeout = new CancellationTokenSource(Patience, context.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop, timeout.Token);
        try
        {
            return (await context.CopiesAt(node).LookAsync([look], limit.Token))[0];
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return new(store) { Doubt = $"{store} gave no answer within {Patience.TotalSeconds:0} s." };
        }
    }

    private List<StoreMail> WithSetAside(string user, StoreMail[] answers)
    {
        var stores = answers.ToDictionary(store => store.Store);
        foreach (var files in SetAside[user].GroupBy(file => file.Store))
        {
            var size = new MailSize(files.Sum(file => file.Messages), files.Sum(file => file.Octets), Scripts: files.Sum(file => file.Scripts));
            stores[files.Key] = stores.GetValueOrDefault(files.Key, new(files.Key)) with { SetAside = size };
        }

        return [.. stores.Values];
    }
}

internal enum LocateLogins
{
    Nowhere,
    AtOwnStore,
    Everywhere,
}
