using MailProxy.Runtime;

namespace MailProxy.MoveApi;

/// <summary>
/// A folder with the mail that moves have set aside. <c>NAME.tar</c> has the format of a backup, and <c>NAME.json</c> describes it.
/// Only their owner can read them. Each method throws <see cref="IOException"/> or <see cref="UnauthorizedAccessException"/>.
/// </summary>
/// <param name="floor">The octets that must stay free on the folder's disk.</param>
public sealed class SetAsideFolder(string folder, long floor, TimeProvider time)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const string Draft = ".incomplete";
    private const int MaxNamePart = 80;

    public string Folder { get; } = Path.GetFullPath(folder);

    /// <summary>Writes a file, which is durable when this returns. Returns null if the items have no message and no script.</summary>
    /// <param name="cause">One of <see cref="SetAsideCauses"/>.</param>
    public async Task<SetAsideFile?> WriteAsync(
        string user, string store, string cause, IAsyncEnumerable<MailItem> items, CancellationToken stop)
    {
        var now = time.GetUtcNow();
        var chance = RandomNumberGenerator.GetHexString(6, lowercase: true);
        var name = string.Create(CultureInfo.InvariantCulture, $"{Plain(user)}_{Plain(store)}_{now:yyyyMMdd-HHmmss}-{chance}.tar");
        var path = Path.Combine(Folder, name);
        var file = At(path, new(user, store, now, Ends: null) { Cause = cause });
        MakeFolder(Folder);
        var draft = NewDraftPath(user, chance);
        try
        {
            await using (var output = Create(draft))
            {
                await MailTar.WriteAsync(items.Select(item => Count(item, file)), output, new(), stop);
                output.Flush(flushToDisk: true);
            }

            if (file is { Messages: 0, Scripts: 0 })
            {
                return null;
            }

            Describe(file);
            File.Move(draft, path);
            FolderSync.Flush(Folder);
            return file;
        }
        finally
        {
            File.Delete(draft);
        }
    }

    /// <summary>Lists the files, oldest first.</summary>
    public IReadOnlyList<SetAsideFile> List() => List("*.tar");

    /// <summary>Lists one user's files, and reads no others.</summary>
    public IReadOnlyList<SetAsideFile> ListOf(string user) =>
        [.. List($"{Plain(user)}_*.tar").Where(file => file.User == user)];

    /// <summary>Writes a copy of a file, or of a description, from another machine's folder.</summary>
    public void Receive(string name, Action<Stream> write)
    {
        var path = Path.Combine(Folder, Path.GetFileName(name));
        MakeFolder(Folder);
        using (var output = Create(path + Draft))
        {
            write(output);
            output.Flush(flushToDisk: true);
        }

        File.Move(path + Draft, path, overwrite: true);
        FolderSync.Flush(Folder);
    }

    /// <summary>Returns the paths of all files, each after that of its description.</summary>
    public IEnumerable<string> Paths() => List().SelectMany(file => new[] { DescriptionOf(file.Path), file.Path }).Where(File.Exists);

    public void NoteRestored(SetAsideFile file) => Describe(file with { Restored = time.GetUtcNow() });

    /// <summary>Returns the file with its new cause.</summary>
    public SetAsideFile ChangeCause(SetAsideFile file, string cause)
    {
        var changed = file with { Cause = cause };
        Describe(changed);
        FolderSync.Flush(Folder);
        return changed;
    }

    /// <summary>Deletes a file of this folder, and its description.</summary>
    public void Delete(SetAsideFile file)
    {
        var path = Path.Combine(Folder, Path.GetFileName(file.Name));
        File.Delete(path);
        File.Delete(DescriptionOf(path));
    }

    private static string Plain(string text) =>
        string.Concat(text.TrimStart('.', '-').Take(MaxNamePart).Select(one => char.IsAsciiLetterOrDigit(one) || one is '@' or '.' ? one : '-'));

    private static string DescriptionOf(string path) => Path.ChangeExtension(path, ".json");

    // No file expires, not even one to which version 1.1.0 gave an end.
    private static SetAsideFile At(string path, SetAsideFile file) => file with
    {
        Name = Path.GetFileName(path),
        Machine = Environment.MachineName,
        Path = path,
        Cause = file.Cause,
        Ends = null,
    };

    private static SetAsideFile Read(string path)
    {
        try
        {
            var file = JsonSerializer.Deserialize(File.ReadAllBytes(DescriptionOf(path)), MailItemJson.Default.SetAsideFile);
            return At(path, file is { User: not null, Store: not null } ? file : throw new JsonException());
        }
        catch (Exception exception) when (exception is JsonException or FileNotFoundException)
        {
            // A file without its description is doubtful. Its name is only a hint: each item in it names its user.
            var parts = Path.GetFileName(path).Split('_');
            return At(path, new(parts[0], parts.ElementAtOrDefault(1) ?? "", File.GetLastWriteTimeUtc(path), null));
        }
    }

    private static void Describe(SetAsideFile file)
    {
        var path = DescriptionOf(file.Path);
        using (var output = Create(path + Draft))
        {
            JsonSerializer.Serialize(output, file, MailItemJson.Default.SetAsideFile);
            output.Flush(flushToDisk: true);
        }

        File.Move(path + Draft, path, overwrite: true);
    }

    private static FileStream Create(string path)
    {
        // Root may write in a service's folder, and must not follow a link that was put there.
        File.Delete(path);
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, BufferSize = 64 * 1024 };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = OwnerOnly;
        }

        return new(path, options);
    }

    private static void MakeFolder(string path)
    {
        if (Directory.Exists(path) || Path.GetDirectoryName(path) is not { } parent)
        {
            return;
        }

        MakeFolder(parent);
        if (OperatingSystem.IsWindows())
        {
            Directory.CreateDirectory(path);
        }
        else
        {
            Directory.CreateDirectory(path, OwnerOnly | UnixFileMode.UserExecute);
        }

        FolderSync.Flush(parent);
    }

    // Removes what a killed command has left of this user. If that command only stalls, it then fails before it deletes mail.
    private string NewDraftPath(string user, string chance)
    {
        var start = $"{Plain(user)}_{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(user)), 0, 8)}-";
        foreach (var left in Directory.GetFiles(Folder, $"{start}*{Draft}"))
        {
            File.Delete(left);
        }

        return Path.Combine(Folder, $"{start}{chance}{Draft}");
    }

    private IReadOnlyList<SetAsideFile> List(string pattern)
    {
        try
        {
            return [.. Directory.GetFiles(Folder, pattern).Select(Read).OrderBy(file => file.Time)];
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    }

    private MailItem Count(MailItem item, SetAsideFile file)
    {
        var octets = item.Content?.Length ?? 0;
        if (new DriveInfo(Folder).AvailableFreeSpace - octets < floor)
        {
            throw new IOException($"the disk of {Folder} would have less than {floor / (1024 * 1024)} MiB free");
        }

        file.Octets += octets;
        file.Messages += item is MessageItem ? 1 : 0;
        file.Scripts += item is ScriptsItem scripts ? scripts.Scripts.Texts.Count : 0;
        return item;
    }
}
