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

    /// <summary>The total size of the batches that were written to the database. The database's files grow by more than this.</summary>
    IndexOctets,

    IndexSyncs,
}
