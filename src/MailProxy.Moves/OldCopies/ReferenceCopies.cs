using System.Runtime.CompilerServices;

namespace MailProxy.Moves.OldCopies;

/// <summary>The users' mail at a reference store, and its set-aside files.</summary>
internal sealed class ReferenceCopies(MoveContext context, StoreNode store) : IStoreCopies
{
    // The engine maildir removes its files about a second after a purge.
    private static readonly TimeSpan MaildirPause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MaildirTimeout = TimeSpan.FromSeconds(30);

    public StoreNode Store => store;

    private StoreApiClients Clients => context.Clients;

    public Task<IReadOnlyList<StoreMail>> LookAsync(IReadOnlyList<Look> looks, CancellationToken stop) =>
        new ReferenceLooks(context).LookAsync(store, looks, stop);

    public async Task<StoreHolding> DescribeAsync(string user, CancellationToken stop) =>
        StoreHolding.Of(store.Id, await StateAsync(user, stop));

    // Its scripts count as mail.
    public Task<bool> HasScriptsAsync(string user, CancellationToken stop) => Task.FromResult(false);

    /// <summary>Returns null if there is no old copy. Messages without a fence count, so that their purge is refused aloud.</summary>
    public async Task<OldCopyFacts?> FindAsync(string user, CancellationToken stop)
    {
        var copies = await Clients.AskAsync(store, client => client.CopiesAsync(user, stop));
        if (copies.Old is { } old)
        {
            return new(old.Since, old.Messages, old.Octets);
        }

        var state = await StateAsync(user, stop);
        if (!state.HasMail)
        {
            return null;
        }

        var size = await Clients.AskAsync(store, client => new StoreMailReader(client, user).WeighAsync(stop));
        return state.Serving == UserServing.Fenced || size.Messages > 0 ? new(null, size.Messages, size.Octets) : null;
    }

    public async Task<IReadOnlyList<string>?> ListAsync(CancellationToken stop)
    {
        List<string> users = [];
        while (true)
        {
            var page = await Clients.AskAsync(store, client => client.ListLeftBehindAsync(users.LastOrDefault(""), stop));
            users.AddRange(page.Users.Select(one => one.User));
            if (page.IsLast || page.Users.Count == 0)
            {
                return users;
            }
        }
    }

    /// <summary>Deletes an old copy at a reference store. The live store may be of any kind.</summary>
    public async Task<PurgeResult> PurgeAsync(PurgeOrder order, CancellationToken stop)
    {
        var user = order.Copies.User;
        var old = await StateAsync(user, stop);
        var isInboxSeparate = await Clients.AskAsync(store, client => client.CopiesAsync(user, stop)) is { HasMaildirs: false };
        if (old.Serving != UserServing.Fenced)
        {
            if (!old.HasMail)
            {
                return new(0, 0, 0, 0, [], []) { IsInboxSeparate = isInboxSeparate };
            }

            throw new MoveException(
                $"{store.Id} still serves {user}, so its mail is no old copy. Nothing was deleted. "
                + $"To bring that mail to {order.Copies.Live.Id}, run: {ReferenceOldCopy.MergeCommand(user, store.Id)}");
        }

        var request = await ProveAsync(order, old, stop);
        var copy = new ReferenceOldCopy(Clients, store, user, order.Notes)
        {
            SetAside = new(context),
            RequireLock = order.IsDryRun ? null : order.RequireLock,
        };

        // Another kind of server may use this store's Maildirs. Two reference stores cannot share files.
        var mayShareFiles = context.CopiesAt(order.Copies.Live) is not ReferenceCopies;
        var saved = mayShareFiles && !order.IsDryRun ? await SaveAsync(user, request.Live, stop) : null;
        try
        {
            var result = await copy.PurgeAsync(request, stop);
            return new(result.Messages, result.Octets, 0, result.SetAside, result.Files, [])
            {
                IsInboxSeparate = isInboxSeparate,
                Doubtful = result.Doubtful ?? result.SetAside,
            };
        }
        catch (MoveException refusal) when (saved is not null && refusal.Cause == MoveCauses.Parted)
        {
            await context.Saved.DiscardAsync(saved);
            throw;
        }
    }

    public Task RequireServesAsync(string user, CancellationToken stop) => ServingStateAsync(user, stop);

    public async Task<LiveMail> ReadLiveAsync(string user, IReadOnlySet<long>? sizes, CancellationToken stop)
    {
        var mail = await Clients.AskAsync(store, client => new StoreMailReader(client, user).DigestAsync(stop));
        await ServingStateAsync(user, stop);
        return mail;
    }

    public async Task<bool> TryFreeAsync(ReleaseOrder order, CancellationToken stop)
    {
        var began = context.Time.GetTimestamp();
        while (true)
        {
            var isBehind = (await Clients.AskAsync(store, client => client.CopiesAsync(order.User, stop))).IsMaildirBehind;
            if (!isBehind || context.Time.GetElapsedTime(began) >= MaildirTimeout)
            {
                return !isBehind;
            }

            await Task.Delay(MaildirPause, context.Time, stop);
        }
    }

    public Task<MergeResult?> MergeAsync(UserCopies copies, bool all, LockCheck requireRoute, TextWriter notes, CancellationToken stop) =>
        new ReferenceMerge(context, copies, notes).RunAsync(all, requireRoute, stop);

    public Task ServeAsync(string user, StoreMail found, LockCheck requireLock, CommandReport report, CancellationToken stop) =>
        new ReferenceServe(context, store, report).RunAsync(user, requireLock, stop);

    public Task<PurgeResult> EraseAsync(string user, LockCheck requireLock, TextWriter notes, CancellationToken stop) =>
        new ReferenceErase(context, store).RunAsync(user, requireLock, notes, stop);

    /// <summary>Reads all that the store has of the user: the live mail or the old copy, and a staged copy.</summary>
    public IAsyncEnumerable<MailItem> ReadAsync(string user, CancellationToken stop) =>
        Clients.ReadAsync(store, client => client.ReadMailAsync(user, stop), stop);

    public async Task<IReadOnlyList<SetAsideFile>> ListSetAsideAsync(CancellationToken stop) =>
        await Clients.AskAsync(store, client => client.ListSetAsideAsync(stop));

    public IAsyncEnumerable<MailItem> ReadSetAsideAsync(string name, CancellationToken stop) =>
        Clients.ReadAsync(store, client => client.ReadSetAsideAsync(name, stop), stop);

    public Task NoteRestoredAsync(string name, CancellationToken stop) =>
        Clients.AskAsync(store, client => client.NoteRestoredAsync(name, stop));

    // The store itself sets aside what the live mail lacks, and what is left of damaged messages.
    private Task<SetAsideFile?> SaveAsync(string user, LiveMail live, CancellationToken stop)
    {
        var comparison = new CopyComparison([], live);
        var contents = new SavedContents();
        return context.Saved.SaveAsync(user, store.Id, ReadCommonAsync(stop), contents, stop);

        async IAsyncEnumerable<MailItem> ReadCommonAsync([EnumeratorCancellation] CancellationToken cancel)
        {
            await foreach (var item in ReadAsync(user, cancel))
            {
                switch (item)
                {
                    case MailboxItem:
                        yield return contents.Add(item);
                        break;
                    case MessageItem message when SavedContents.DigestOf(message) is var digest && comparison.Has(digest):
                        yield return contents.Add(item, digest);
                        break;
                    case ScriptsItem scripts:
                        var common = scripts.Scripts.Texts.RemoveRange(comparison.Missing(scripts.Scripts).Texts.Keys);
                        yield return contents.Add(new ScriptsItem(user, new(common, "")));
                        break;
                    case ProblemItem problem:
                        throw new MoveException($"{store.Id}: {PrintableText.Of(problem.Text)}");
                }
            }
        }
    }

    // One copy cannot be fenced and served at once. So a store that serves the user has another copy than the old one.
    private async Task<DeletionRequest> ProveAsync(PurgeOrder order, UserMoveState old, CancellationToken stop)
    {
        var (user, _, live) = order.Copies;
        var copies = context.CopiesAt(live);
        if (copies is not ReferenceCopies reference)
        {
            return new(old.Move!, await copies.ReadLiveAsync(user, sizes: null, stop), order.IsDryRun);
        }

        var serving = await reference.ServingStateAsync(user, stop);
        if (serving.Store == old.Store)
        {
            throw new MoveException(
                $"{store.Id} and {live.Id} both answer as {PrintableText.Of(old.Store)}, so they may be one store. "
                + "Nothing was deleted. Correct their registrations.");
        }

        var mail = await reference.ReadLiveAsync(user, sizes: null, stop);
        var hasForgottenMove = old.To?.Store == live.Id && serving.ActivatedMove != old.Move;
        return new(old.Move!, mail, order.IsDryRun, IsInDoubt: hasForgottenMove);
    }

    private async Task<UserMoveState> ServingStateAsync(string user, CancellationToken stop)
    {
        var state = await StateAsync(user, stop);
        if (state is { Serving: UserServing.Fenced, To: { } elsewhere })
        {
            throw new MoveException(
                $"The routes lead to {store.Id}, but it refers {user} to {elsewhere.Store}. See: mailproxy locate {ShellWord.Of(user)}");
        }

        if (state.Staged is not null)
        {
            throw new MoveException(
                $"The routes lead to {store.Id}, but it has only an unfinished move's copy of {user}. "
                + $"See: mailproxy locate {ShellWord.Of(user)}");
        }

        return state;
    }

    private Task<UserMoveState> StateAsync(string user, CancellationToken stop) =>
        Clients.AskAsync(store, client => client.GetAsync(user, stop));
}
