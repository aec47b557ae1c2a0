namespace MailProxy.Store.Engine.Disk;

internal enum DiskCount
{
    Opened,
    Created,
    Linked,
    Renamed,
    Removed,
    Truncated,
    FoldersMade,
    FoldersRead,
    FileSyncs,
    FolderSyncs,
    FileSystemSyncs,
    OctetsRead,
    OctetsWritten,

    /// <summary>The size of the batches that the database got. The database's own files grow by more.</summary>
    IndexOctets,

    IndexSyncs,
}
