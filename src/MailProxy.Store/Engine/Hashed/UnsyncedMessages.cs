namespace MailProxy.Store.Engine.Hashed;

/// <summary>Restores small messages after a crash: their files may have lost content that the database still has.</summary>
internal static class UnsyncedMessages
{
    /// <summary>Writes the files of all messages whose content is still in the database, syncs the files, and deletes the content from the database.</summary>
    /// <exception cref="IOException">The files could not be written. The database keeps the content.</exception>
    /// <param name="fileSystem">Syncs all files at once. Must be opened before the first write. Null if each file needs its own fsync.</param>
    public static void Restore(StoreFolders folders, StoreDatabase database, FileSystemSync? fileSystem, ILogger logger)
    {
        var links = database.ReadAll(StoreTable.Unsynced, [], (key, _) => StoreKeys.NumberOf(key));
        if (links.Count == 0)
        {
            return;
        }

        // Even files that look complete are written again: after a failed disk write, their content may be only in the page cache. Expunged messages are left
        // out. They are recognised by their missing row in the table Structures.
        foreach (var link in links.Where(link => database.Get(StoreTable.Structures, StoreKeys.Number(link)) is not null))
        {
            Write(folders, link, database.Get(StoreTable.Unsynced, StoreKeys.Number(link))!);
            if (fileSystem is null)
            {
                folders.Files.Sync(folders.LinkPath(link));
                Array.ForEach([.. folders.FoldersOf(link)], NativeFiles.SyncFolder);
            }
        }

        fileSystem?.Sync();
        using var batch = new StoreBatch();
        links.ForEach(link => batch.Delete(StoreTable.Unsynced, StoreKeys.Number(link)));
        database.Write(batch, durable: false);
        logger.LogInformation("Restored {Count} messages of the last run whose files might not have reached the disk", links.Count);
    }

    // The file is overwritten and not replaced, because copies of the message may be links to the same file.
    private static void Write(StoreFolders folders, ulong link, byte[] content)
    {
        Directory.CreateDirectory(folders.FoldersOf(link)[0]);
        using var file = File.OpenHandle(folders.LinkPath(link), FileMode.OpenOrCreate, FileAccess.Write);

        // In a Maildir, the file's time is the message's date.
        var date = File.GetLastWriteTimeUtc(file);
        RandomAccess.Write(file, content, 0);
        RandomAccess.SetLength(file, content.Length);
        File.SetLastWriteTimeUtc(file, date);
    }
}
