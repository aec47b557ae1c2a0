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
        return request.Kind == MailRequestKind.Backup
            ? (user is null ? export.OfAll() : export.Of(user)).ToAsyncEnumerable() : SearchAsync(user!, request, stop);
    }

    public Task ImportAsync(IAsyncEnumerable<MailItem> items, TransferCounts counts, CancellationToken stop) =>
        new MailImport(engine, counts).RunAsync(items, stop);

    public ValueTask DisposeAsync() => ownsEngine ? engine.DisposeAsync() : ValueTask.CompletedTask;

    private async IAsyncEnumerable<MailItem> SearchAsync(string user, MailRequest request, [EnumeratorCancellation] CancellationToken stop)
    {
        var archivist = engine.Archivist ?? throw new StoreFaultException("This store has no archive. Set Store:Archive:Target.");
        foreach (var entry in engine.Parts.Archive.Search(user, request.Since, request.Until))
        {
            var time = DateTimeOffset.FromUnixTimeMilliseconds(entry.Time);
            await using var content = request.Kind == MailRequestKind.ReadArchive ? await archivist.OpenAsync(entry, stop) : null;
            if (content is not null || request.Kind == MailRequestKind.ListArchive)
            {
                yield return new ArchivedItem(
                    string.Create(CultureInfo.InvariantCulture, $"{time:yyyyMMdd-HHmmss}-{entry.Link:x}"), time, entry.Size, entry.Object)
                {
                    Content = content,
                };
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
}
