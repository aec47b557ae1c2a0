using System.Collections.Concurrent;
using MailProxy.MoveApi;
using MailProxy.Moves;
using MailProxy.Moves.OldCopies;
using MailProxy.Moves.Stores;
using MailProxy.Routing.Catalog;

namespace MailProxy.Benchmarks.Scale;

/// <summary>Stores that know whose mail they have, and copy it in no time. They must be registered like Dovecots, with the meta key <c>doveadm</c>.</summary>
internal sealed class SimulatedStores : IForeignStores, IStoreMover
{
    private int _moved;

    /// <summary>The store that has each user's mail.</summary>
    public ConcurrentDictionary<string, string> Mail { get; } = new(StringComparer.Ordinal);

    public int Moved => Volatile.Read(ref _moved);

    public IStoreCopies CopiesAt(MoveContext context, StoreNode store) => new SimulatedCopies(Mail, store.Id);

    public Task<IReadOnlyList<MergeResult>> RestoreAsync(
        MoveContext context, string user, string owner, StoreNode live, IReadOnlyList<IAsyncEnumerable<MailItem>> files,
        CancellationToken stop) =>
        throw SimulatedCopies.NoMail();

    public Task<IReadOnlyList<int>> ListBusyProcessesAsync(MoveContext context, StoreNode store, string address, CancellationToken stop) =>
        throw SimulatedCopies.NoMail();

    /// <summary>Awaited when a user's mail has reached the new store. The user is still on hold.</summary>
    public Func<MoveRecord, Task> Arrived { get; set; } = _ => Task.CompletedTask;

    public IStoreMover MoverFor(MoveContext context, MoveSettings settings, TextWriter output) => this;

    public void RequireAccess(MoveContext context, StoreNode store, bool isTarget)
    {
        // These stores ask for no password.
    }

    public Task<IReadOnlyList<string>?> ListUsersAsync(MoveContext context, StoreNode store, CancellationToken stop) =>
        Task.FromResult<IReadOnlyList<string>?>([.. Mail.Where(user => user.Value == store.Id).Select(user => user.Key)]);

    public async Task<ForeignUsers?> SurveyAsync(MoveContext context, StoreNode store, CancellationToken stop) =>
        new((await ListUsersAsync(context, store, stop))!, IsComplete: true);

    public Task<IReadOnlyList<PublicFolder>> ListPublicFoldersAsync(
        MoveContext context, StoreNode store, IReadOnlyList<string> users, CancellationToken stop) =>
        Task.FromResult<IReadOnlyList<PublicFolder>>([]);

    public Task<IReadOnlyList<PublicFolder>> ListUncopiedPublicFoldersAsync(
        MoveContext context, StoreNode store, IReadOnlyList<string> users, CancellationToken stop) =>
        ListPublicFoldersAsync(context, store, users, stop);

    public Task<IReadOnlyList<StoreUser>?> WeighAsync(MoveContext context, StoreNode store, IReadOnlyList<string> users, CancellationToken stop) =>
        Task.FromResult<IReadOnlyList<StoreUser>?>(null);

    public Task CheckAsync(MoveRecord move, CancellationToken cancellationToken) =>
        Mail.GetValueOrDefault(move.User) == move.From ? Task.CompletedTask : throw new MoveException($"{move.From} has no mail of {move.User}");

    public Task ActivateAsync(MoveRecord move, CancellationToken cancellationToken)
    {
        Mail[move.User] = move.To;
        Interlocked.Increment(ref _moved);
        return Arrived(move);
    }

    public Task<bool> DropCopyAsync(MoveRecord move, CancellationToken cancellationToken) => Task.FromResult(Mail[move.User] != move.To);

    public Task CopyAsync(MoveRecord move, bool isLast, Action<CopyProgress> progress, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task HoldSourceAsync(MoveRecord move, TimeSpan lease, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task ReleaseSourceAsync(MoveRecord move, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task FenceSourceAsync(MoveRecord move, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task UnfenceAsync(MoveRecord move, CancellationToken cancellationToken) => Task.CompletedTask;
}
