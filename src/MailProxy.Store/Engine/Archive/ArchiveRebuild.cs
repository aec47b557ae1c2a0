using System.Runtime.CompilerServices;

namespace MailProxy.Store.Engine.Archive;

/// <summary>Adds the objects of the bucket to the archive's list. It reads only their names, and can run twice.</summary>
/// <param name="expires">
/// True to delete these objects when they are older than <see cref="ArchiveOptions.Keep"/>. A name does not say which store has
/// uploaded the object, so an operator must decide that.
/// </param>
internal sealed class ArchiveRebuild(StoreParts parts, ArchiveBucket bucket, bool expires)
{
    /// <summary>Returns items with the progress, and one about the objects that were passed over.</summary>
    /// <param name="user">Null for all users.</param>
    public async IAsyncEnumerable<MailItem> RunAsync(string? user, [EnumeratorCancellation] CancellationToken stop)
    {
        var counts = new TransferCounts();
        (long Count, string? First) unknown = (0, null);
        await foreach (var page in bucket.ListAsync(user is null ? "" : FileNames.OfUser(user) + "/", stop))
        {
            List<ArchiveEntry> entries = [];
            foreach (var (name, size) in page)
            {
                if (ObjectName.Read(name, user) is { } entry)
                {
                    entries.Add(entry with { Size = size });
                }
                else
                {
                    unknown = (unknown.Count + 1, unknown.First ?? name);
                }
            }

            var added = await parts.Committer.SubmitAsync(group => Add(group, entries), stop);
            added.ForEach(entry => counts.Add(entry.Size));
            counts.Skipped += entries.Count - added.Count;
            yield return new ProgressItem(counts.Totals());
        }

        if (unknown.First is { } first)
        {
            yield return new ProblemItem(string.Create(
                CultureInfo.InvariantCulture,
                $"Objects whose names do not give a user and a time were passed over: {unknown.Count:N0}, such as {first.ReplaceLineEndings(" ")}"));
        }
    }

    // Returns the entries that were new.
    private List<ArchiveEntry> Add(CommitGroup group, List<ArchiveEntry> entries)
    {
        var known = group.Database.Get(StoreTable.Archive, entries.ConvertAll(entry => entry.UserKey));
        List<ArchiveEntry> added = [];
        foreach (var (entry, row) in entries.Zip(known))
        {
            if (row is null)
            {
                group.SetRow(StoreTable.Archive, entry.UserKey, entry.Value);
                added.Add(entry);
            }

            if (expires)
            {
                group.SetRow(StoreTable.Archive, entry.TimeKey(ArchiveEntry.ByAge), []);
            }
        }

        return added;
    }
}
