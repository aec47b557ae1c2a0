namespace MailProxy.Store.Engine.Hashed;

/// <summary>Cleans up the folder of the messages after a crash.</summary>
internal static class StartRecovery
{
    /// <summary>
    /// Removes hard links that the database has not recorded. This is safe, because their messages were never acknowledged. A link is unrecorded if its number
    /// is <paramref name="next"/> or higher, or if the database has no message structure for it. This method reads only the folders that can have such links,
    /// so it takes no longer in a large store.
    /// </summary>
    /// <param name="next">A number that is higher than those of all recorded links.</param>
    public static void RemoveUnrecordedLinks(StoreFolders folders, StoreDatabase database, ulong next, ILogger logger)
    {
        var open = Math.Min(next, database.GetNumber(StoreKeys.OpenLink) ?? next);
        var count = 0;
        RemoveFrom(
            folders.Messages, "", LinkName.Format(open), number => number >= next || database.Get(StoreTable.Structures, StoreKeys.Number(number)) is null,
            ref count);
        if (count > 0)
        {
            logger.LogInformation("Removed {Count} messages of the last run that had not been acknowledged", count);
        }
    }

    private static void RemoveFrom(string folder, string prefix, string first, Predicate<ulong> isUnrecorded, ref int count)
    {
        foreach (var path in Directory.EnumerateFiles(folder))
        {
            var name = Path.GetFileName(path);
            if (LinkName.TryParse(name, out var number) && string.CompareOrdinal(name, first) >= 0 && isUnrecorded(number))
            {
                File.Delete(path);
                count++;
            }
        }

        foreach (var path in Directory.EnumerateDirectories(folder))
        {
            var digits = prefix + Path.GetFileName(path);
            if (digits.Length < first.Length && string.CompareOrdinal(digits, first[..digits.Length]) >= 0)
            {
                RemoveFrom(path, digits, first, isUnrecorded, ref count);
            }
        }
    }
}
