namespace MailProxy.Store.Engine.Disk;

/// <summary>The folders and files of a store (docs/store-layout.md).</summary>
internal sealed class StoreFolders(string data)
{
    private long _lastDraft;

    /// <summary>The store's main folder, which holds the other folders.</summary>
    public string Data { get; } = Path.GetFullPath(data);

    /// <summary>The folder for messages that are being received.</summary>
    public string Drafts => Path.Combine(Data, "tmp");

    /// <summary>The folder with the hard links of all messages: one link for each message in each mailbox.</summary>
    public string Messages => Path.Combine(Data, "messages");

    public string Database => Path.Combine(Data, "db");

    public string Heap => Path.Combine(Data, "heap");

    public string Maildirs => Path.Combine(Data, "maildir");

    /// <summary>The file that names the folder's engine.</summary>
    public string EngineFile => Path.Combine(Data, "engine");

    /// <summary>The file with a copy of the row <see cref="StoreKeys.Identity"/>, for a repair.</summary>
    public string IdentityFile => Path.Combine(Data, "identity");

    /// <summary>The Unix socket on which a running store accepts operators' commands.</summary>
    public string Control => Path.Combine(Data, "control");

    /// <summary>The file of the <see cref="ReachMark"/>.</summary>
    public string Reached => Path.Combine(Data, "reached");

    /// <summary>The file that exists while <see cref="FolderRepair"/> is at work.</summary>
    public string Repairing => Path.Combine(Data, "repairing");

    public DiskFiles Files { get; } = new();

    public string LockFile => Path.Combine(Data, "lock");

    /// <summary>The last folder that the committer has prepared for new links. Preparing means creating the folder and marking it for syncing.</summary>
    public string? PreparedFolder { get; set; }

    /// <summary>Creates missing folders and makes them durable.</summary>
    public void Create()
    {
        foreach (var folder in (string[])[Data, Drafts, Messages, Database])
        {
            Directory.CreateDirectory(folder);
        }

        NativeFiles.SyncFolder(Data);
        if (Path.GetDirectoryName(Data) is { } parent)
        {
            NativeFiles.SyncFolder(parent);
        }
    }

    /// <summary>Creates a file for a draft in tmp. The name cannot collide with an old file, because tmp is emptied at each start.</summary>
    public (SafeFileHandle File, string Path) CreateDraft()
    {
        var path = Path.Combine(Drafts, $"{Interlocked.Increment(ref _lastDraft):x}");
        return (Files.Create(path), path);
    }

    /// <summary>Creates an empty file for a link, and the link's folder if necessary.</summary>
    public (SafeFileHandle File, string Path) CreateLink(ulong number)
    {
        var path = LinkPath(number);
        try
        {
            return (Files.Create(path), path);
        }
        catch (Exception error) when (error is DirectoryNotFoundException or FileNotFoundException)
        {
            // The folder does not exist yet. .NET usually throws DirectoryNotFoundException then. It throws FileNotFoundException if another thread creates the
            // folder at the same moment.
            Files.MakeFolder(Path.GetDirectoryName(path)!);
            return (Files.Create(path), path);
        }
    }

    public string LinkPath(ulong number) => Path.Combine(Messages, LinkName.Folder(number), LinkName.Format(number));

    /// <summary>Gives a durable file another hard link, with the given number. The link itself becomes durable when its folder is synced.</summary>
    public void Link(string source, ulong number)
    {
        var path = LinkPath(number);
        try
        {
            Files.Link(source, path);
        }
        catch (IOException error) when (error.HResult == NativeFiles.TooManyLinks)
        {
            // The file has as many links as the file system allows, so a second file with the same content is needed.
            LinkCopy(source, number);
        }
    }

    /// <summary>Copies a file and syncs the copy. The copy is stored under the given link number.</summary>
    public void LinkCopy(string source, ulong number)
    {
        var path = LinkPath(number);
        File.Copy(source, path);
        Files.Sync(path);
    }

    /// <summary>Returns the link's folder and all folders above it, up to <c>messages/</c>.</summary>
    public IReadOnlyList<string> FoldersOf(ulong number)
    {
        var leaf = Path.Combine(Messages, LinkName.Folder(number));
        var middle = Path.GetDirectoryName(leaf)!;
        return [leaf, middle, Path.GetDirectoryName(middle)!, Messages];
    }
}
