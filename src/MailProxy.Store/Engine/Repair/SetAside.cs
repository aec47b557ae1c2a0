namespace MailProxy.Store.Engine.Repair;

/// <summary>
/// The folder <c>set-aside</c>. It gets everything that a start, a standby or a repair takes out of the store, and that may have been acknowledged. What lies
/// directly in it waits for <see cref="PutBack"/>. The store never deletes anything here, except in <see cref="Moves"/>.
/// </summary>
internal sealed class SetAside(StoreFolders folders, TimeProvider time)
{
    /// <summary>The ending of a file in the format of a backup.</summary>
    public const string Backup = ".tar";

    /// <summary>The ending of a single message whose mailbox is unknown.</summary>
    public const string Message = ".eml";

    /// <summary>The ending of such a message if a crash explains it. Its sender has most likely repeated it.</summary>
    public const string Unrecorded = ".unrecorded" + Message;

    /// <summary>The ending of octets that are not known to be one whole message.</summary>
    public const string Damaged = ".damaged";

    /// <summary>The ending of a folder with a Maildir for each user.</summary>
    public const string Maildirs = ".maildirs";

    /// <summary>Begins the third line of a <see cref="Damaged"/> file whose mailbox and UID are known.</summary>
    public const string DamageField = "X-Damaged: ";

    private const string Draft = ".incomplete";

    private readonly DiskFiles _files = new();

    public string Folder { get; } = Path.Combine(folders.Data, "set-aside");

    /// <summary>The folder for what has been put back, and for damaged files as they were found.</summary>
    public string Kept => Path.Combine(Folder, "kept");

    /// <summary>The folder of <see cref="MovedAside"/>.</summary>
    public string Moves => Path.Combine(Folder, "moves");

    /// <summary>A warning for operators while mail waits here that a crash does not explain, otherwise null.</summary>
    public string? Trouble => Waiting().Exists(IsNoteworthy) ? "Mail is set aside: run mailproxy store repair." : null;

    public static bool IsNoteworthy(string path) => !path.EndsWith(Unrecorded, StringComparison.Ordinal);

    /// <summary>Returns the recipient that the store wrote into a message's second line, or null. Only mail by LMTP for a single user has that line.</summary>
    public static string? RecipientOf(string path)
    {
        const string Field = "Delivered-To: ";
        using var file = File.OpenRead(path);
        var head = new byte[2048];
        return Encoding.UTF8.GetString(head, 0, file.ReadAtLeast(head, head.Length, throwOnEndOfStream: false)).Split("\r\n") is [var first, var second, _, ..]
            && first.StartsWith("Return-Path: <", StringComparison.Ordinal) && second.StartsWith(Field, StringComparison.Ordinal) && !second.Any(char.IsControl)
                ? second[Field.Length..] : null;
    }

    /// <summary>The paths of all that waits to be put back, oldest first.</summary>
    public List<string> Waiting() => !Directory.Exists(Folder) ? []
        : [.. Directory.GetFileSystemEntries(Folder).Where(path => path != Kept && path != Moves && !path.EndsWith(Draft, StringComparison.Ordinal))
        .Order(StringComparer.Ordinal)];

    /// <summary>Returns a path that no file has had, also on the other node of a pair. The path's folder exists.</summary>
    public string NewPath(string name, bool isKept = false)
    {
        var folder = MakeFolder(isKept);
        return Path.Combine(
            folder, string.Create(CultureInfo.InvariantCulture, $"{time.GetUtcNow():yyyyMMdd-HHmmss}-{name.Split('.')[0]}-")
            + RandomNumberGenerator.GetHexString(6, lowercase: true) + name[name.Split('.')[0].Length..]);
    }

    /// <summary>Writes a file, which gets its name only when it is complete and durable.</summary>
    /// <param name="path">A path in <see cref="Folder"/> or <see cref="Kept"/>.</param>
    public string Write(string path, Action<Stream> write) => Finish(path, Begin(path), write);

    /// <inheritdoc cref="Write"/>
    public async Task<string> WriteAsync(string path, Func<Stream, Task> write)
    {
        await using var file = Begin(path);
        await write(file);
        return Finish(path, file, _ => { });
    }

    /// <summary>Moves a file or folder of the store here, and returns its new path. Call <see cref="Sync"/> before its old name is used again.</summary>
    public string Take(string path, string name, bool isKept = false)
    {
        var target = NewPath(name, isKept);
        if (Directory.Exists(path))
        {
            Directory.Move(path, target);
        }
        else
        {
            File.Move(path, target);
        }

        return target;
    }

    public void Sync() => _files.SyncFileSystem(Folder);

    /// <summary>Moves something that has been put back to <see cref="Kept"/>.</summary>
    public void Keep(string path)
    {
        var target = Path.Combine(MakeFolder(isKept: true), Path.GetFileName(path));
        Directory.Move(path, Path.Exists(target) ? NewPath(Path.GetFileName(path), isKept: true) : target);
    }

    private string MakeFolder(bool isKept)
    {
        var folder = isKept ? Kept : Folder;
        if (!Directory.Exists(folder))
        {
            _ = OperatingSystem.IsWindows() ? Directory.CreateDirectory(Folder)
                : Directory.CreateDirectory(Folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
            Directory.CreateDirectory(folder);
            Array.ForEach([Folder, folders.Data], _files.SyncFolder);
        }

        return folder;
    }

    private FileStream Begin(string path)
    {
        MakeFolder(isKept: false);
        return new(path + Draft, FileMode.Create, FileAccess.Write, FileShare.None, 64 * 1024);
    }

    private string Finish(string path, FileStream file, Action<Stream> write)
    {
        try
        {
            using (file)
            {
                write(file);
                file.Flush(flushToDisk: true);
            }

            File.Move(path + Draft, path);
            _files.SyncFolder(Path.GetDirectoryName(path)!);
            return path;
        }
        finally
        {
            File.Delete(path + Draft);
        }
    }
}
