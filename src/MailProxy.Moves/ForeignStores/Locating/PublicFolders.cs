namespace MailProxy.Moves.ForeignStores.Locating;

/// <summary>
/// Finds a store's public folders, and compares them with those of other stores. It looks as each user, because rights and
/// the userdb decide who sees which. Serves one search.
/// </summary>
internal sealed class PublicFolders(ForeignStoreAccess access, MoveContext context, StoreNode store)
{
    private const int LoginsAtOnce = 4;

    // A store delays each failed login.
    private const int MostFailures = 8;

    private readonly Lock _gate = new();
    private readonly Dictionary<FolderState, List<string>> _readers = [];
    private readonly List<MoveException> _failures = [];
    private bool _hasLoggedIn;

    /// <exception cref="MoveException">None of the users can log in, or the store has failed.</exception>
    public async Task<IReadOnlyList<PublicFolder>> ListAsync(IReadOnlyList<string> users, CancellationToken stop) =>
        [.. (await FindAsync(users, stop)).Select(folder => new PublicFolder(Folder.Decode(folder.Name), folder.Messages))];

    /// <inheritdoc cref="ListAsync"/>
    public async Task<IReadOnlyList<PublicFolder>> ListUncopiedAsync(IReadOnlyList<string> users, CancellationToken stop)
    {
        List<PublicFolder> uncopied = [];
        foreach (var folder in await FindAsync(users, stop))
        {
            if (await CountUncopiedAsync(folder.Name, _readers[folder], stop) is > 0 and var count)
            {
                uncopied.Add(new(Folder.Decode(folder.Name), count));
            }
        }

        return uncopied;
    }

    private static async Task<List<string>> ListNamesAsync(ImapSession session, CancellationToken stop)
    {
        var (spaces, listed) = await session.ReadNamesAsync(stop);
        var names = listed.Where(line => ImapSession.IsSelectable(line.Flags)).Select(line => line.Name).Distinct().ToList();
        if (session.Hidden is { } hidden)
        {
            await hidden.FindAsync(spaces.Own, names.FindAll(name => spaces.ForeignPrefixOf(name) is null), stop);
        }

        return names.FindAll(name => spaces.IsPublic(name) || session.Hidden?.IsPublic(name) == true);
    }

    private static async Task<List<Folder>> ReadFoldersAsync(ImapSession session, CancellationToken stop)
    {
        List<Folder> folders = [];
        foreach (var state in await ReadStatesAsync(session, stop))
        {
            if (await session.ReadFolderAsync(state.Name, stop) is { } folder)
            {
                folders.Add(folder);
            }
        }

        return folders;
    }

    private static async Task<List<FolderState>> ReadStatesAsync(ImapSession session, CancellationToken stop)
    {
        List<FolderState> states = [];
        foreach (var name in await ListNamesAsync(session, stop))
        {
            // A user may have the right to list a folder, but not to read it.
            ImapData? status = null;
            var command = $"STATUS {ImapClient.Quote(name)} (MESSAGES UIDVALIDITY UIDNEXT)";
            var answer = await session.Imap.RunAsync(command, "STATUS", data => status = data is [_, var list] ? list : status, stop);
            if (!answer.Code.Equals("NOPERM", StringComparison.OrdinalIgnoreCase))
            {
                status ??= await session.StatusAsync(name, "MESSAGES UIDVALIDITY UIDNEXT", stop);
            }

            if (status is not null)
            {
                states.Add(new(name, status.NumberOf("UIDVALIDITY"), status.NumberOf("UIDNEXT"), status.NumberOf("MESSAGES")));
            }
        }

        return states;
    }

    private Task<Account> AccountAtAsync(string id, string user, CancellationToken stop) =>
        access.FindAccountAsync(context, context.ServerOf(id, user, null), user, stop);

    private async Task<List<FolderState>> FindAsync(IReadOnlyList<string> users, CancellationToken stop)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = LoginsAtOnce, CancellationToken = stop };
        await Parallel.ForEachAsync(users.Where(user => !ForeignStoreAccess.HasWildcard(user)), options, LookAsync);
        if (!_hasLoggedIn)
        {
            throw _failures.FirstOrDefault() ?? new MoveException("no user is known as whom to log in");
        }

        return [.. _readers.Keys.OrderBy(folder => folder.Name, StringComparer.Ordinal)];
    }

    private async ValueTask LookAsync(string user, CancellationToken stop)
    {
        lock (_gate)
        {
            if (!_hasLoggedIn && _failures.Count >= MostFailures)
            {
                return;
            }

            // A drain has just listed the folders of most users.
            if (_hasLoggedIn && access.Facts.SawOnlyOwnFolders.GetValueOrDefault((store.Id, user)))
            {
                return;
            }
        }

        try
        {
            var account = await AccountAtAsync(store.Id, user, stop);
            var states = await account.ByImapAsync(session => ReadStatesAsync(session, stop), stop);
            lock (_gate)
            {
                _hasLoggedIn = true;
                foreach (var state in states.Where(state => state.Messages > 0))
                {
                    _readers.TryAdd(state, []);
                    _readers[state].Add(user);
                }
            }
        }
        catch (MoveException exception) when (exception.Cause == MoveCauses.Login)
        {
            // The store may have closed this account since the user left.
            lock (_gate)
            {
                _failures.Add(exception);
            }
        }
    }

    private async Task<int> CountUncopiedAsync(string name, List<string> readers, CancellationToken stop)
    {
        var here = await AccountAtAsync(store.Id, readers[0], stop);
        if (await here.ByImapAsync(session => session.ReadFolderAsync(name, stop), stop) is not { } folder)
        {
            return 0;
        }

        var lacking = folder.AllMail();
        HashSet<string> asked = [store.Id];
        foreach (var reader in readers.TakeWhile(_ => lacking.Count > 0))
        {
            if (await FreshRoute.FindAsync(context, reader, stop) is not { } route || !asked.Add(route.Store) || !HasPublicFolders(route.Store))
            {
                continue;
            }

            var there = await AccountAtAsync(route.Store, reader, stop);
            var folders = await there.ByImapAsync(session => ReadFoldersAsync(session, stop), stop);

            // Both stores give out UIDs, so only the content shows that a message was copied.
            var sizes = lacking.Select(mail => mail.Message.Size).ToHashSet();
            var candidates = folders.SelectMany(one => one.AllMail()).Where(mail => sizes.Contains(mail.Message.Size)).ToList();
            if (candidates.Count > 0)
            {
                await Task.WhenAll(here.DigestAsync(lacking, stop), there.DigestAsync(candidates, stop));
                lacking = Matching.FindUnpaired(lacking, candidates);
            }
        }

        return lacking.Count;
    }

    private bool HasPublicFolders(string id) => context.NodeOf(id) is { } node && StoreKinds.MayHavePublicFolders(node);

    /// <summary>Each domain may have a folder of its own with the same name.</summary>
    private sealed record FolderState(string Name, uint UidValidity, uint UidNext, uint Messages);
}
