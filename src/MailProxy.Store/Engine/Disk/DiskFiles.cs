namespace MailProxy.Store.Engine.Disk;

/// <summary>The file operations of a store. Each operation is one system call. Successful operations are counted for the benchmarks in bench/formats.</summary>
internal sealed class DiskFiles
{
    private const FileShare Shared = FileShare.ReadWrite | FileShare.Delete;

    private readonly long[] _counts = new long[Enum.GetValues<DiskCount>().Length];

    public long this[DiskCount count] => Interlocked.Read(ref _counts[(int)count]);

    /// <summary>Creates a file. Throws if it exists.</summary>
    public SafeFileHandle Create(string path) => Counted(DiskCount.Created, File.OpenHandle(path, FileMode.CreateNew, FileAccess.ReadWrite, Shared));

    public SafeFileHandle Open(string path, FileAccess access = FileAccess.Read) =>
        Counted(DiskCount.Opened, File.OpenHandle(path, FileMode.Open, access, Shared));

    /// <summary>Opens a file for reading. Returns null if it does not exist.</summary>
    public SafeFileHandle? TryOpen(string path)
    {
        try
        {
            return Open(path);
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    public void Link(string existing, string created)
    {
        NativeFiles.CreateHardLink(existing, created);
        Add(DiskCount.Linked, 1);
    }

    /// <summary>Renames a file. A file with the new name is replaced.</summary>
    public void Rename(string from, string to)
    {
        File.Move(from, to, overwrite: true);
        Add(DiskCount.Renamed, 1);
    }

    /// <summary>Removes a file if it exists.</summary>
    public void Remove(string path) => Add(DiskCount.Removed, NativeFiles.TryRemove(path) ? 1 : 0);

    public void Truncate(SafeFileHandle file, long length)
    {
        RandomAccess.SetLength(file, length);
        Add(DiskCount.Truncated, 1);
    }

    /// <summary>Creates a folder and its parents, if they are missing.</summary>
    public void MakeFolder(string path)
    {
        if (!Directory.Exists(path))
        {
            MakeFolder(Path.GetDirectoryName(path)!);
            Directory.CreateDirectory(path);
            Add(DiskCount.FoldersMade, 1);
        }
    }

    /// <summary>Returns the names of the files in a folder.</summary>
    public string[] List(string folder) => Counted(DiskCount.FoldersRead, Array.ConvertAll(Directory.GetFiles(folder), path => Path.GetFileName(path)));

    /// <summary>Returns the paths of the subfolders whose names match a pattern.</summary>
    public string[] ListFolders(string folder, string pattern) => Counted(DiskCount.FoldersRead, Directory.GetDirectories(folder, pattern));

    /// <summary>Makes a file's content and length durable.</summary>
    public void Sync(SafeFileHandle file)
    {
        NativeFiles.SyncData(file);
        Add(DiskCount.FileSyncs, 1);
    }

    public void Sync(string path)
    {
        using var file = Open(path, FileAccess.ReadWrite);
        Sync(file);
    }

    public void SyncFolder(string folder)
    {
        NativeFiles.SyncFolder(folder);
        Add(DiskCount.FolderSyncs, 1);
    }

    public void SyncFileSystem(string folder)
    {
        NativeFiles.SyncFileSystem(folder);
        Add(DiskCount.FileSystemSyncs, 1);
    }

    /// <summary>Fills a buffer from a file. Returns a smaller number of octets only at the file's end.</summary>
    public int Read(SafeFileHandle file, Span<byte> buffer, long offset)
    {
        var filled = 0;
        while (filled < buffer.Length && RandomAccess.Read(file, buffer[filled..], offset + filled) is > 0 and var read)
        {
            filled += read;
        }

        Add(DiskCount.OctetsRead, filled);
        return filled;
    }

    /// <summary>Reads a whole file. Returns null if it does not exist.</summary>
    public byte[]? ReadAll(string path)
    {
        using var file = TryOpen(path);
        if (file is null)
        {
            return null;
        }

        var content = new byte[RandomAccess.GetLength(file)];
        return content[..Read(file, content, 0)];
    }

    public void Write(SafeFileHandle file, ReadOnlySpan<byte> octets, long offset)
    {
        RandomAccess.Write(file, octets, offset);
        Add(DiskCount.OctetsWritten, octets.Length);
    }

    /// <summary>Replaces a file's content atomically.</summary>
    /// <param name="durable">True to sync the file and its folder.</param>
    public void Replace(string path, ReadOnlySpan<byte> content, bool durable)
    {
        var draft = path + ".new";
        Remove(draft);
        using (var file = Create(draft))
        {
            Write(file, content, 0);
            if (durable)
            {
                Sync(file);
            }
        }

        Rename(draft, path);
        if (durable)
        {
            SyncFolder(Path.GetDirectoryName(path)!);
        }
    }

    /// <summary>Counts a batch that a database has written.</summary>
    public void CountIndex(int octets, bool isSynced)
    {
        Add(DiskCount.IndexOctets, octets);
        Add(DiskCount.IndexSyncs, isSynced ? 1 : 0);
    }

    public void Add(DiskCount count, long number) => Interlocked.Add(ref _counts[(int)count], number);

    private T Counted<T>(DiskCount count, T result)
    {
        Add(count, 1);
        return result;
    }
}
