using MailProxy.MoveApi;
using MailProxy.Moves;
using MailProxy.Moves.Locating;
using MailProxy.Moves.OldCopies;

namespace MailProxy.Benchmarks.Scale;

/// <summary>Tells whether a simulated store has a user's mail. There are no messages, so nothing else can be done with it.</summary>
internal sealed class SimulatedCopies(IReadOnlyDictionary<string, string> mail, string store) : IStoreCopies
{
    public static NotSupportedException NoMail() => new("Simulated stores have no mail to purge or merge.");

    public Task<IReadOnlyList<StoreMail>> LookAsync(IReadOnlyList<Look> looks, CancellationToken stop) =>
        Task.FromResult<IReadOnlyList<StoreMail>>(
            [.. looks.Select(look => new StoreMail(store) { Live = mail.GetValueOrDefault(look.User) == store ? new(1, 1) : null })]);

    public Task<StoreHolding> DescribeAsync(string user, CancellationToken stop) => throw NoMail();

    public Task<IReadOnlyList<string>?> ListAsync(CancellationToken stop) => throw NoMail();

    public Task<OldCopyFacts?> FindAsync(string user, CancellationToken stop) => throw NoMail();

    public Task<bool> HasScriptsAsync(string user, CancellationToken stop) => throw NoMail();

    public Task RequireServesAsync(string user, CancellationToken stop) => throw NoMail();

    public Task<LiveMail> ReadLiveAsync(string user, IReadOnlySet<long>? sizes, CancellationToken stop) => throw NoMail();

    public Task<PurgeResult> PurgeAsync(PurgeOrder order, CancellationToken stop) => throw NoMail();

    public Task<bool> TryFreeAsync(ReleaseOrder order, CancellationToken stop) => throw NoMail();

    public Task<MergeResult?> MergeAsync(
        UserCopies copies, bool all, LockCheck requireRoute, TextWriter notes, CancellationToken stop) => throw NoMail();

    public Task ServeAsync(string user, StoreMail found, LockCheck requireLock, CommandReport report, CancellationToken stop) =>
        throw NoMail();

    public Task<PurgeResult> EraseAsync(string user, LockCheck requireLock, TextWriter notes, CancellationToken stop) => throw NoMail();
}
