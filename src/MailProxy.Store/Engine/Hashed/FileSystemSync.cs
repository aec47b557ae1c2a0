namespace MailProxy.Store.Engine.Hashed;

/// <summary>
/// Makes all files of a file system durable with syncfs(2). Open this object before the first write: the kernel reports a write error only to file descriptors
/// that were open when the error happened.
/// </summary>
internal sealed class FileSystemSync : IDisposable
{
    // The file systems on which syncfs is as reliable as fsync: it makes all files durable and flushes the disk's cache. On other file systems, such as FUSE,
    // syncfs may do nothing.
    private static readonly string[] Trusted = ["ext2", "ext3", "ext4", "xfs", "btrfs"];

    // The first Linux version in which syncfs also reports errors of the file system's journal.
    private static readonly Version FirstThatTells = new(5, 17);

    private readonly SafeFileHandle _folder;

    private FileSystemSync(SafeFileHandle folder) => _folder = folder;

    /// <summary>Opens the file system of a folder. Returns null if syncfs is not reliable there. Each file then needs its own fsync.</summary>
    /// <exception cref="IOException">The folder cannot be opened.</exception>
    public static FileSystemSync? TryOpen(string folder) =>
        OperatingSystem.IsLinux() && Environment.OSVersion.Version >= FirstThatTells && IsTrusted(folder) ? new(NativeFiles.OpenFolder(folder)) : null;

    /// <summary>Makes all earlier writes durable.</summary>
    /// <exception cref="IOException">The sync failed, so earlier writes may not be on the disk.</exception>
    public void Sync() => NativeFiles.SyncFileSystem(_folder);

    public void Dispose() => _folder.Dispose();

    private static bool IsTrusted(string folder)
    {
        try
        {
            return Trusted.Contains(new DriveInfo(folder).DriveFormat, StringComparer.Ordinal);
        }
        catch (DriveNotFoundException)
        {
            // The folder's file system is unknown, because the folder's mount is not in the list that this process can read.
            return false;
        }
    }
}
