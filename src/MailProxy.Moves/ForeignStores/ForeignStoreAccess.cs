using System.Collections.Concurrent;
using MailProxy.Moves.ForeignStores.Locating;

namespace MailProxy.Moves.ForeignStores;

/// <summary>How operators' commands reach stores that are no reference stores: by the proxies' logins, and by doveadm.</summary>
/// <param name="doveadmPassword">Reads the secret; null if the settings name none.</param>
internal sealed class ForeignStoreAccess(StoreLogins logins, Func<IReadOnlyList<string>>? doveadmPassword, SieveTools sieve) : IForeignStores
{
    // One request counts the mail of this many users. Dovecot may have to read each message of a user once.
    private const int UsersAtOnce = 20;
    private const int RequestsAtOnce = 4;

    public SieveTools Sieve => sieve;

    public StoreFacts Facts { get; } = new();

    public IStoreCopies CopiesAt(MoveContext context, StoreNode store) => new ForeignCopies(this, context, store);

    public async Task<IReadOnlyList<MergeResult>> RestoreAsync(
        MoveContext context, string user, string owner, StoreNode live, IReadOnlyList<IAsyncEnumerable<MailItem>> files,
        CancellationToken stop) =>
        await new Restore(await FindAccountAsync(context, live, user, stop), owner).RunAsync(files, stop);

    public IStoreMover MoverFor(MoveContext context, MoveSettings settings, TextWriter output) => new ForeignMover(this, context, settings, output);

    public void RequireAccess(MoveContext context, StoreNode store, bool isTarget)
    {
        AccountOf(context, store, "");
        if (isTarget && StoreKinds.Of(store) == StoreKind.Dovecot)
        {
            DoveadmOf(context, store);
        }
    }

    public async Task<IReadOnlyList<string>?> ListUsersAsync(MoveContext context, StoreNode store, CancellationToken stop) =>
        (await SurveyAsync(context, store, stop))?.Names;

    public async Task<ForeignUsers?> SurveyAsync(MoveContext context, StoreNode store, CancellationToken stop) =>
        TryDoveadm(context, store) is { } doveadm ? await DovecotUsers.ListAsync(doveadm, stop) : null;

    public Task<IReadOnlyList<PublicFolder>> ListPublicFoldersAsync(
        MoveContext context, StoreNode store, IReadOnlyList<string> users, CancellationToken stop) =>
        new PublicFolders(this, context, store).ListAsync(users, stop);

    public Task<IReadOnlyList<PublicFolder>> ListUncopiedPublicFoldersAsync(
        MoveContext context, StoreNode store, IReadOnlyList<string> users, CancellationToken stop) =>
        new PublicFolders(this, context, store).ListUncopiedAsync(users, stop);

    public async Task<IReadOnlyList<StoreUser>?> WeighAsync(MoveContext context, StoreNode store, IReadOnlyList<string> users, CancellationToken stop)
    {
        if (TryDoveadm(context, store) is null)
        {
            return null;
        }

        var weighed = new ConcurrentBag<StoreUser>();

        // On shared storage, only the user's own server may open the mail.
        StoreNode ServerOf(string user) =>
            context.ServerOf(store.Id, user, context.Router.Route(user, null) is { IsPinnedToServer: true } route ? route.Store?.Server : null);
        var batches = users.Where(user => !HasWildcard(user)).GroupBy(user => ServerOf(user).Key).SelectMany(server => server.Chunk(UsersAtOnce));
        await Parallel.ForEachAsync(batches, new ParallelOptions { MaxDegreeOfParallelism = RequestsAtOnce, CancellationToken = stop }, async (batch, cancel) =>
        {
            foreach (var user in await DovecotUsers.WeighAsync(DoveadmOf(context, ServerOf(batch[0])), batch, cancel))
            {
                weighed.Add(user);
            }
        });
        return [.. weighed];
    }

    public Task<IReadOnlyList<int>> ListBusyProcessesAsync(MoveContext context, StoreNode store, string address, CancellationToken stop)
    {
        var server = store.Servers.FirstOrDefault(one => one.Address == address)
            ?? throw new MoveException($"{store.Id} has no server with this address any more");
        return DoveadmOf(context, store.With(store.Health, [server]) with { Address = address }).ListBusyProcessesAsync(stop);
    }

    /// <exception cref="MoveException">No command can log in at this store.</exception>
    public Account AccountOf(MoveContext context, StoreNode store, string user) => logins.NeedsUsersSecret(store)
        ? throw new MoveException(
            $"{store.Id} takes only the user's own password or token, which a move does not have. Give the proxies an account there, and name it in Stores:Access, or register the store with login = master (docs/stores.md). Or give --via COMMAND.")
        : StoreKinds.Of(store) == StoreKind.Dovecot && HasWildcard(user)
        ? throw new MoveException($"doveadm takes * and ? for wildcards, so {user} cannot be moved. Rename this user first.")
        : new(logins, store, user, TryDoveadm(context, store), context.Routes.CopyRecords);

    /// <param name="user">The canonical name, which the store may not know.</param>
    public async Task<Account> FindAccountAsync(MoveContext context, StoreNode store, string user, CancellationToken stop)
    {
        var found = await context.FindUserAsync(user, stop);
        return AccountOf(context, store, found.Login?.Name ?? found.Name);
    }

    /// <exception cref="MoveException">The store opens the proxies' own mailbox, whichever user they name.</exception>
    public async Task RequireUsersMailboxAsync(MoveContext context, Account user, CancellationToken stop)
    {
        if (user.Kind == StoreKind.Imap && !Facts.OpensUsersMailbox.ContainsKey(user.Node.Id) && logins.MasterUserAt(user.Node) is { } own)
        {
            await OwnAccountCheck.RequireOtherMailboxAsync(user, AccountOf(context, user.Node, own).WithoutInbox(), stop);
            Facts.OpensUsersMailbox[user.Node.Id] = true;
        }
    }

    /// <summary>Returns null if the store registers no port for doveadm, or the settings name no password.</summary>
    public Doveadm? TryDoveadm(MoveContext context, StoreNode store) => store.Candidates[0].Upkeep.Doveadm is { } port && doveadmPassword is not null
        ? new(context.Clients.ForDoveadm(store.Id, new UriBuilder(Uri.UriSchemeHttps, store.Address, port).Uri),
            store.Id, doveadmPassword(), Facts, context.Time)
        : null;

    public Doveadm DoveadmOf(MoveContext context, StoreNode store) => TryDoveadm(context, store) ?? throw new MoveException(
        store.Candidates[0].Upkeep.Doveadm is null ? $"The server {store.Address} of {store.Id} registers no port for doveadm."
        : $"A move to {store.Id} needs Dovecot's doveadm_password. Name a file with it in Admin:DoveadmPasswordFile (docs/dovecot.md).");

    public static bool HasWildcard(string user) => user.AsSpan().ContainsAny('*', '?');
}
