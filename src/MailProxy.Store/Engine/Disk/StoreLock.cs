namespace MailProxy.Store.Engine.Disk;

/// <summary>Keeps other processes out of the store's folder. The kernel releases the lock when the process ends.</summary>
internal sealed class StoreLock : IDisposable
{
    // The error numbers EWOULDBLOCK (Linux and macOS) and ERROR_SHARING_VIOLATION (Windows), which mean that a file is in use.
    private static readonly int[] InUse = [11, 35, unchecked((int)0x80070020)];

    private readonly FileStream _file;

    private StoreLock(FileStream file) => _file = file;

    /// <exception cref="StoreUnusableException">Another process has the lock, or the folder cannot be written.</exception>
    public static StoreLock Take(StoreFolders folders)
    {
        try
        {
            // On Unix, FileShare.None means flock(LOCK_EX | LOCK_NB).
            return new StoreLock(new FileStream(folders.LockFile, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None, 1));
        }
        catch (IOException error) when (InUse.Contains(error.HResult))
        {
            throw new StoreBusyException(
                $"The mail folder {folders.Data} is in use by another process; stop that one or give this store another folder.", error);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new StoreUnusableException($"The mail folder {folders.Data} cannot be written: {error.Message}", error);
        }
    }

    public void Dispose() => _file.Dispose();
}
