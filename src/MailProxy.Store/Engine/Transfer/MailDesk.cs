using System.Runtime.CompilerServices;
using MailProxy.Store.Engine.Archive;
using MailProxy.Store.Engine.Identity;

namespace MailProxy.Store.Engine.Transfer;

/// <summary>Exports and imports mail for a store that is open in this process.</summary>
/// <param name="ownsEngine">True if disposing this object closes the store.</param>
public sealed class MailDesk(StoreEngine engine, bool ownsEngine) : IMailDesk
{
    // One object can cause an error that looks like the service's. After this many in a row, it is the service.
    private const int MostOutages = 5;

    public long MaxMessageOctets => engine.Parts.Options.MaxMessageOctets;

    public FolderIdentity Identity => new(engine);

    private Archivist Archivist => engine.Archivist ?? throw new StoreFaultException("This store has no archive. Set Store:Archive:Target.");

    public IAsyncEnumerable<MailItem> ReadAsync(MailRequest request, CancellationToken stop)
    {
        var user = request.User is null ? null : CanonicalUser.Require(request.User);
        return request.Kind switch
        {
            MailRequestKind.Backup => BackUp(user).ToAsyncEnumerable(),
            MailRequestKind.Verify => new StoreVerify(engine.Parts, records: true).Run().ToAsyncEnumerable(),
            MailRequestKind.PutBack => new PutBack(engine).RunAsync(user, stop),
            MailRequestKind.RebuildArchive => new ArchiveRebuild(engine.Parts, Archivist.Bucket, request.Expires).RunAsync(user, stop),
            _ => SearchAsync(user!, request, stop),
        };
    }

    public Task ImportAsync(IAsyncEnumerable<MailItem> items, TransferCounts counts, CancellationToken stop) =>
        new MailImport(engine, counts) { PassesRefusals = true }.RunAsync(items, stop);

    public Task HealAsync(IAsyncEnumerable<MailItem> items, TransferCounts counts, CancellationToken stop) =>
        new PutBack(engine).HealAsync(items, counts, stop);

    public ValueTask DisposeAsync() => ownsEngine ? engine.DisposeAsync() : ValueTask.CompletedTask;

    // Each mailbox names the origin, because older programs know no other kind of entry, and one entry may be damaged.
    private IEnumerable<MailItem> BackUp(string? user)
    {
        var export = new MailExport(engine.Parts);
        var origin = Identity.Read() is { } own ? new BackupOrigin(own.Store, own.Id, IsWhole: user is null) : null;
        return (user is null ? export.OfAll() : export.Of(user)).Select(item => item is MailboxItem mailbox ? mailbox with { Origin = origin } : item);
    }

    private async IAsyncEnumerable<MailItem> SearchAsync(string user, MailRequest request, [EnumeratorCancellation] CancellationToken stop)
    {
        var (archivist, outages) = (Archivist, 0);
        foreach (var entry in engine.Parts.Archive.Search(user, request.Since, request.Until))
        {
            MailItem? item = new ArchivedItem(entry.Id, DateTimeOffset.FromUnixTimeMilliseconds(entry.Time), entry.Size, entry.Object);
            try
            {
                item = request.Kind == MailRequestKind.ListArchive || (item.Content = await archivist.OpenAsync(entry, stop)) is not null ? item : null;
                outages = 0;
            }
            catch (IOException error)
            {
                outages = error is BucketOutageException ? outages + 1 : 0;
                if (outages == MostOutages)
                {
                    throw new IOException($"{entry.Id} and the later messages were not read. {error.Message}", error);
                }

                item = new DamagedItem(user, $"{StoreVerify.ArchiveName} {entry.Id}", 0, error.Message);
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
/// <param name="Expires">For a rebuild of the archive: true if <see cref="ArchiveOptions.Keep"/> may delete what was found.</param>
public sealed record MailRequest(
    MailRequestKind Kind, string? User = null, DateTimeOffset Since = default, DateTimeOffset Until = default, bool Expires = false);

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
    RebuildArchive,
}
