namespace MailProxy.Store.Engine.Hashed;

/// <summary>Cleans up the folder of the messages after a crash.</summary>
internal static class StartRecovery
{
    /// <summary>
    /// Moves hard links that the database has not recorded out of the way. After a crash their messages were never acknowledged, but a log that has lost its
    /// last records looks the same. A link is unrecorded if its number is the next one or higher, or if the database has no message structure for it. This
    /// method reads only the folders that can have such links, so it takes no longer in a large store.
    /// </summary>
    public static void SetUnrecordedLinksAside(DataFolder store)
    {
        var (database, next, count) = (store.Database, store.Sequences.Links.Bounds.Next, 0);
        foreach ((var path, var link) in LinksFrom(store.Folders, Math.Min(next, database.GetNumber(StoreKeys.OpenLink) ?? next)).ToList())
        {
            if (link < next && database.Get(StoreTable.Structures, StoreKeys.Number(link)) is not null)
            {
                continue;
            }

            if (new FileInfo(path).Length == 0 || database.Get(StoreTable.Garbage, StoreKeys.Garbage(new(GarbageKind.Link, link))) is not null)
            {
                File.Delete(path);
                continue;
            }

            store.SetAside.Take(path, Path.GetFileName(path) + SetAside.Unrecorded);
            count++;
        }

        if (count > 0)
        {
            store.SetAside.Sync();
            store.Logger.LogWarning(
                "{Count} messages of the last run are not in the database, and are set aside in {Folder}. If a crash interrupted them, their senders repeat "
                + "them. mailproxy store repair puts them back", count, store.SetAside.Folder);
        }
    }

    /// <summary>Lists the hard links with the given number or a higher one.</summary>
    public static IEnumerable<(string Path, ulong Link)> LinksFrom(StoreFolders folders, ulong first) => LinksIn(folders.Messages, "", LinkName.Format(first));

    private static IEnumerable<(string Path, ulong Link)> LinksIn(string folder, string prefix, string first)
    {
        foreach (var path in Directory.GetFiles(folder))
        {
            var name = Path.GetFileName(path);
            if (LinkName.TryParse(name, out var number) && string.CompareOrdinal(name, first) >= 0)
            {
                yield return (path, number);
            }
        }

        foreach (var path in Directory.GetDirectories(folder))
        {
            var digits = prefix + Path.GetFileName(path);
            foreach (var link in digits.Length < first.Length && string.CompareOrdinal(digits, first[..digits.Length]) >= 0 ? LinksIn(path, digits, first) : [])
            {
                yield return link;
            }
        }
    }
}
