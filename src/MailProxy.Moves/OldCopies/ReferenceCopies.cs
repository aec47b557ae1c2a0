using System.Runtime.CompilerServices;
using MailProxy.Routing;

namespace MailProxy.Moves.OldCopies;

/// <summary>Reads and purges the copies at reference stores. Each member throws <see cref="MoveException"/>.</summary>
internal sealed class ReferenceCopies(MoveContext context)
{
    private StoreApiClients Clients => context.Clients;

    /// <summary>Returns null if there is no old copy. Messages without a fence count, so that their purge is refused aloud.</summary>
    public async Task<OldCopyFacts?> FindAsync(string user, StoreNode store, CancellationToken stop)
    {
        var copies = await Clients.AskAsync(store, client => client.CopiesAsync(user, stop));
        if (copies?.Old is { } old)
        {
            return new(old.Since, old.Messages, old.Octets);
        }

        var state = await StateAsync(user, store, stop);
        if (!state.HasMail)
        {
            return null;
        }

        var size = await Clients.AskAsync(store, client => new StoreMailReader(client, user).WeighAsync(stop));
        return state.Serving == UserServing.Fenced || size.Messages > 0 ? new(null, size.Messages, size.Octets) : null;
    }

    /// <summary>Returns the users of whom the store has an old copy.</summary>
    public async Task<IReadOnlyList<string>> ListAsync(StoreNode store, CancellationToken stop)
    {
        List<string> users = [];
        while (true)
        {
            var page = await Clients.AskAsync(store, client => client.ListLeftBehindAsync(users.LastOrDefault(""), stop))
                ?? throw new MoveException($"{store.Id} is an older version, which cannot list old copies. Upgrade it first.");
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
        var (user, store, _) = order.Copies;
        var old = await StateAsync(user, store, stop);
        if (old.Serving != UserServing.Fenced)
        {
            if (!old.HasMail)
            {
                return new(0, 0, 0, 0, [], []);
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
        var result = await copy.PurgeAsync(request, stop);
        return new(result.Messages, result.Octets, 0, result.SetAside, result.Files, []);
    }

    /// <summary>Throws if the store has fenced the user, or has only a staged copy.</summary>
    public Task RequireServesAsync(string user, StoreNode live, CancellationToken stop) => ServingStateAsync(user, live, stop);

    /// <summary>Reads all that the store has of the user: the live mail or the old copy, and a staged copy.</summary>
    public async IAsyncEnumerable<MailItem> ReadAsync(string user, StoreNode store, [EnumeratorCancellation] CancellationToken stop)
    {
        var items = Clients.ReadAsync(store, client => client.ReadMailAsync(user, stop), stop);
        if (await Clients.AskAsync(store, client => client.CopiesAsync(user, stop)) is null)
        {
            var head = await Clients.AskAsync(store, client => new StoreMailReader(client, user).HeadAsync(stop));
            items = Clients.ReadAsync(store, client => new StoreMailReader(client, user).ReadAsync(head, (_, _) => true, stop), stop);
            if ((await StateAsync(user, store, stop)).Staged is not null)
            {
                yield return new ProblemItem($"{store.Id} is an older version, which cannot read its staged copy. Upgrade it.");
            }
        }

        await foreach (var item in items)
        {
            yield return item;
        }
    }

    public async Task<IReadOnlyList<SetAsideFile>> ListSetAsideAsync(StoreNode store, CancellationToken stop) =>
        await Clients.AskAsync(store, client => client.ListSetAsideAsync(stop)) ?? [];

    public IAsyncEnumerable<MailItem> ReadSetAsideAsync(StoreNode store, string name, CancellationToken stop) =>
        Clients.ReadAsync(store, client => client.ReadSetAsideAsync(name, stop), stop);

    public Task NoteRestoredAsync(StoreNode store, string name, CancellationToken stop) =>
        Clients.AskAsync(store, client => client.NoteRestoredAsync(name, stop));

    // One copy cannot be fenced and served at once. So a store that serves the user has another copy than the old one.
    private async Task<DeletionRequest> ProveAsync(PurgeOrder order, UserMoveState old, CancellationToken stop)
    {
        var (user, store, live) = order.Copies;
        if (StoreKinds.Of(live) != StoreKind.Reference)
        {
            return new(old.Move!, await context.Foreign.Copies.ReadLiveAsync(context, user, live, stop), order.IsDryRun);
        }

        var serving = await ServingStateAsync(user, live, stop);
        if (serving.Store == old.Store)
        {
            throw new MoveException(
                $"{store.Id} and {live.Id} both answer as {PrintableText.Of(old.Store)}, so they may be one store. "
                + "Nothing was deleted. Correct their registrations.");
        }

        var mail = await Clients.AskAsync(live, client => new StoreMailReader(client, user).DigestAsync(stop));
        await ServingStateAsync(user, live, stop);
        var hasForgottenMove = old.To?.Store == live.Id && serving.ActivatedMove != old.Move;
        return new(old.Move!, mail, order.IsDryRun, IsInDoubt: hasForgottenMove);
    }

    private async Task<UserMoveState> ServingStateAsync(string user, StoreNode live, CancellationToken stop)
    {
        var state = await StateAsync(user, live, stop);
        if (state is { Serving: UserServing.Fenced, To: { } elsewhere })
        {
            throw new MoveException(
                $"The routes lead to {live.Id}, but it refers {user} to {elsewhere.Store}. See: mailproxy locate {ShellWord.Of(user)}");
        }

        if (state.Staged is not null)
        {
            throw new MoveException(
                $"The routes lead to {live.Id}, but it has only an unfinished move's copy of {user}. "
                + $"See: mailproxy locate {ShellWord.Of(user)}");
        }

        return state;
    }

    private Task<UserMoveState> StateAsync(string user, StoreNode store, CancellationToken stop) =>
        Clients.AskAsync(store, client => client.GetAsync(user, stop));
}
