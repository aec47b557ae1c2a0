using MailProxy.Directory;

namespace MailProxy.Moves.Bulk;

/// <summary>
/// Lists the users of one store that is no reference store. Its own list, the directory's and the pins each may lack users, so they are compared, and the
/// store is asked about those whom it does not list.
/// </summary>
/// <param name="finder">Null if no route changes by the result. The store is then asked about nobody.</param>
internal sealed class ForeignRoll(MoveContext context, ResidentJudge judge, MailFinder? finder)
{
    // The names that the store had when this command first asked.
    private HashSet<string>? _first;
    private bool _hasDirectoryListed;

    /// <param name="isRepeat">True if only users are sought who are new since the last list.</param>
    public async Task<Roll> ReadAsync(StoreNode store, Func<string, bool> isWanted, bool isRepeat, CancellationToken stop)
    {
        // The directory comes last, so that it has every user who was created in between.
        var own = await context.Foreign.SurveyAsync(context, store, stop);
        var isComplete = own?.IsComplete == true;
        var compares = !isComplete || (finder is not null && !isRepeat);
        var pinned = compares ? await PinnedAsync(store.Id, stop) : [];
        var directory = compares ? await ReadDirectoryAsync(store.Id, own, stop) : UserListing.Failed("it was not asked");
        var everybody = directory.Names?.ToHashSet(StringComparer.Ordinal);

        var listed = await SpellAsync(own?.Names ?? [], everybody, stop);
        _first ??= listed;
        var inList = await judge.DescribeAsync(listed.Where(isWanted), store.Id, stop);
        var others = await judge.DescribeAsync(pinned.Union(everybody ?? []).Where(name => !listed.Contains(name) && isWanted(name)), store.Id, stop);

        // A user who got a first mailbox while this command ran counts in any case: this command's own routes may lag behind.
        bool LivesHere(Resident user) => user.IsRoutedHere || !_first.Contains(user.User);
        var sure = inList.Where(user => user.IsKnown && LivesHere(user)).ToList();
        var unsure = inList.FindAll(user => !user.IsKnown && LivesHere(user));
        foreach (var user in others.Where(user => user.IsRoutedHere && (user.IsKnown || everybody?.Contains(user.User) == true)))
        {
            // At a store without any list, each user who is routed there is moved.
            (own is null && user.IsKnown ? sure : unsure).Add(user);
        }

        var found = finder is null ? unsure.ConvertAll(user => new FoundMail(user, "not asked")) : await finder.FindAsync(store, unsure, isComplete, stop);
        var overlooked = found.Find(one => one.Doubt is null && !listed.Contains(one.Resident.User))?.Resident.User;
        var missing = inList.Concat(others).FirstOrDefault(user => user.IsKnown && everybody?.Contains(user.User) == false)?.User;
        var elsewhere = inList.Where(user => !LivesHere(user)).Concat(others.Where(user => !user.IsRoutedHere && (!isComplete || overlooked is not null)));
        return new([.. sure, .. found.Select(one => one.Resident)], [.. elsewhere])
        {
            Listed = listed,
            Gap = GapOf(StoreGap(store.Id, own, overlooked), DirectoryGap(directory, missing)),
        };
    }

    private static string? GapOf(string? store, string? directory) =>
        store is null || directory is null ? null : $"No list of users is known to be complete: {store}, and {directory}";

    private static string? StoreGap(string store, ForeignUsers? own, string? overlooked) => own switch
    {
        null => $"{store} gives none",
        { IsComplete: false } => $"that of {store} may lack users whom its userdb cannot list",
        _ => overlooked is null ? null : $"{store} has mail of {overlooked} without listing this user",
    };

    private static string? DirectoryGap(UserListing directory, string? missing)
    {
        if (directory.Names is null)
        {
            return $"the directory gives none ({directory.Problem})";
        }

        return missing is null ? null : $"the directory knows {missing} without listing this user";
    }

    private async Task<List<string>> PinnedAsync(string store, CancellationToken stop) =>
        [.. (await context.Routes.Pins.ListAsync(stop)).Where(pin => pin.Value.Pin.Store == store).Select(pin => PinLedger.Canonical(pin.Key))];

    private async Task<UserListing> ReadDirectoryAsync(string store, ForeignUsers? own, CancellationToken stop)
    {
        var directory = await context.ReadDirectoryAsync(stop);
        if (directory.Names is null && _hasDirectoryListed && own?.IsComplete != true)
        {
            throw new MoveException($"The directory does not list its users any more: {directory.Problem}. Repeat the command when it does.");
        }

        if (directory.Names is null && own is null)
        {
            throw new MoveException(
                $"Neither {store} nor the directory can list users ({directory.Problem}). Give --users FILE, or for a Dovecot set up doveadm (docs/dovecot.md). Nothing was changed.");
        }

        _hasDirectoryListed |= directory.Names is not null;
        return directory;
    }

    // A Dovecot may know its users without their domain. Those whom the directory lists are asked about by their whole names.
    private async Task<HashSet<string>> SpellAsync(IReadOnlyList<string> names, HashSet<string>? everybody, CancellationToken stop)
    {
        var spelt = names.Where(name => name.Contains('@', StringComparison.Ordinal)).ToHashSet(StringComparer.Ordinal);
        var bare = names.Where(name => !spelt.Contains(name)).ToList();
        if (bare.Count == 0)
        {
            return spelt;
        }

        var locals = (everybody ?? []).Select(user => user.Split('@')[0]).ToHashSet(StringComparer.Ordinal);
        foreach (var (name, user) in bare.Zip(await judge.SpellAsync(bare, stop)))
        {
            if (user is not null || !locals.Contains(name))
            {
                spelt.Add(user ?? name);
            }
        }

        return spelt;
    }
}
