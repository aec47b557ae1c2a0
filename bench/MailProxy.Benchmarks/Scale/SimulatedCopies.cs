using MailProxy.MoveApi;
using MailProxy.Moves;
using MailProxy.Moves.Locating;
using MailProxy.Moves.OldCopies;
using MailProxy.Routing.Catalog;

namespace MailProxy.Benchmarks.Scale;

/// <summary>Tells which simulated store has a user's mail. There are no messages, so nothing else can be done with it.</summary>
internal sealed class SimulatedCopies(IReadOnlyDictionary<string, string> mail) : IForeignCopies
{
    public Task<IReadOnlyList<StoreMail>> LookAsync(MoveContext context, StoreNode store, IReadOnlyList<Look> looks, CancellationToken stop) =>
        Task.FromResult<IReadOnlyList<StoreMail>>(
            [.. looks.Select(look => new StoreMail(store.Id) { Live = mail.GetValueOrDefault(look.User) == store.Id ? new(1, 1) : null })]);

    public Task<OldCopyFacts?> FindAsync(MoveContext context, string user, StoreNode store, CancellationToken stop) => throw NoMail();

    public Task<LiveMail> ReadLiveAsync(MoveContext context, string user, StoreNode live, CancellationToken stop) => throw NoMail();

    public Task<PurgeResult> PurgeAsync(MoveContext context, PurgeOrder order, CancellationToken stop) => throw NoMail();

    public Task<MergeResult> MergeAsync(
        MoveContext context, UserCopies copies, bool all, LockCheck requireRoute, TextWriter notes, CancellationToken stop) => throw NoMail();

    public Task UnmarkAsync(MoveContext context, string user, StoreNode store, CancellationToken stop) => throw NoMail();

    public Task<PurgeResult> EraseAsync(
        MoveContext context, string user, StoreNode store, LockCheck requireLock, TextWriter notes, CancellationToken stop) => throw NoMail();

    public Task<IReadOnlyList<MergeResult>> RestoreAsync(
        MoveContext context, string user, StoreNode live, IReadOnlyList<IAsyncEnumerable<MailItem>> files, CancellationToken stop) => throw NoMail();

    private static NotSupportedException NoMail() => new("Simulated stores have no mail to purge or merge.");
}
