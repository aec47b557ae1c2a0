using System.Runtime.CompilerServices;

namespace MailProxy.Store.Engine.Transfer;

/// <summary>Exports and imports mail for a store that is open in this process.</summary>
/// <param name="ownsEngine">True if disposing this object closes the store.</param>
public sealed class MailDesk(StoreEngine engine, bool ownsEngine) : IMailDesk
{
    public long MaxMessageOctets => engine.Parts.Options.MaxMessageOctets;

    public IAsyncEnumerable<MailItem> ReadAsync(MailRequest request, CancellationToken stop)
    {
        var (export, user) = (new MailExport(engine.Parts), request.User is null ? null : CanonicalUser.Require(request.User));
        return request.Kind switch
        {
            MailRequestKind.Backup => (user is null ? export.OfAll() : export.Of(user)).ToAsyncEnumerable(),
            MailRequestKind.Verify => new StoreVerify(engine.Parts, records: true).Run().ToAsyncEnumerable(),
            MailRequestKind.PutBack => new PutBack(engine).RunAsync(user, stop),
            _ => SearchAsync(user!, request, stop),
        };
    }

    public Task ImportAsync(IAsyncEnumerable<MailItem> items, TransferCounts counts, CancellationToken stop) =>
        new MailImport(engine, counts).RunAsync(items, stop);

    public Task HealAsync(IAsyncEnumerable<MailItem> items, TransferCounts counts, CancellationToken stop) =>
        new PutBack(engine).HealAsync(items, counts, stop);

    public ValueTask DisposeAsync() => ownsEngine ? engine.DisposeAsync() : ValueTask.CompletedTask;

    private async IAsyncEnumerable<MailItem> SearchAsync(string user, MailRequest request, [EnumeratorCancellation] CancellationToken stop)
    {
        var archivist = engine.Archivist ?? throw new StoreFaultException("This store has no archive. Set Store:Archive:Target.");
        foreach (var entry in engine.Parts.Archive.Search(user, request.Since, request.Until))
        {
            MailItem? item = new ArchivedItem(entry.Id, DateTimeOffset.FromUnixTimeMilliseconds(entry.Time), entry.Size, entry.Object);
            try
            {
                item = request.Kind == MailRequestKind.ListArchive || (item.Content = await archivist.OpenAsync(entry, stop)) is not null ? item : null;
            }
            catch (DamagedContentException damage)
            {
                item = new DamagedItem(user, $"{StoreVerify.ArchiveName} {entry.Id}", 0, damage.Message);
            }

            await using var content = item?.Content;
            if (item is not null)
            {
                yield return item;
            }
        }
    }
}

/// <param name="User">The user whose mail is wanted, or null for all users.</param>
/// <param name="Since">The start of the time range for a search of the archive (inclusive).</param>
/// <param name="Until">The end of the time range (exclusive).</param>
public sealed record MailRequest(MailRequestKind Kind, string? User = null, DateTimeOffset Since = default, DateTimeOffset Until = default);

public enum MailRequestKind
{
    Import,
    Backup,
    ListArchive,
    ReadArchive,
    Verify,

    /// <summary>Puts back what is set aside. The request's user, if any, gets the messages that name no recipient.</summary>
    PutBack,
    Heal,
}
