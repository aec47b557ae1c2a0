namespace MailProxy.Directory.Editing;

/// <summary>
/// Lets only one command at a time change a file. The file is replaced atomically, so that a reader never sees half of it, even after a crash. The file keeps
/// its mode and owner. A second command waits for the first, so that no change is lost.
/// </summary>
public sealed class FileLock : IDisposable
{
    // The longest time that a command waits for the lock. Another command may need a few seconds to read and write a large file.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    // With this mode, only the owner and the service's group can read the password hashes in a new file.
    private const UnixFileMode NewMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead;

    private readonly string _path;
    private readonly string _draft;
    private readonly FileStream _stream;
    private bool _isDone;

    private FileLock(string path, string draft, FileStream stream) => (_path, _draft, _stream) = (path, draft, stream);

    /// <param name="path">The file to change, which need not exist yet. If the path is a link, the link's target is changed.</param>
    /// <exception cref="IOException">Another command has kept the lock for 10 s, or the folder does not exist.</exception>
    public static async Task<FileLock> TakeAsync(string path, TimeProvider time, CancellationToken cancellationToken)
    {
        var target = (System.IO.File.Exists(path) ? System.IO.File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName : null) ?? Path.GetFullPath(path);
        var draft = target + ".new";
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        var began = time.GetTimestamp();
        while (true)
        {
            try
            {
                return new FileLock(target, draft, new FileStream(draft, options));
            }
            catch (IOException) when (System.IO.File.Exists(draft) && time.GetElapsedTime(began) < Patience)
            {
                await Task.Delay(Pause, time, cancellationToken);
            }
            catch (IOException) when (System.IO.File.Exists(draft))
            {
                throw new IOException($"{draft} exists: another command is changing {path}, or was interrupted. If none is running, delete this file.");
            }
        }
    }

    public byte[]? Read() => System.IO.File.Exists(_path) ? System.IO.File.ReadAllBytes(_path) : null;

    /// <exception cref="IOException">The new file could not be written, or would have a different owner. The old file is unchanged.</exception>
    public void Replace(byte[] octets)
    {
        _stream.Write(octets);
        _stream.Flush(flushToDisk: true);
        _stream.Dispose();
        KeepRights();
        System.IO.File.Move(_draft, _path, overwrite: true);
        _isDone = true;
    }

    public void Dispose()
    {
        _stream.Dispose();
        if (!_isDone)
        {
            System.IO.File.Delete(_draft);
        }
    }

    private void KeepRights()
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        // The owner and the group are set before the mode. A new file first has the group of whoever runs the command. If the mode were set first, that group
        // could read the file for a moment.
        if (!System.IO.File.Exists(_path))
        {
            // A new file gets the group of its folder, so that the service can read it. This works because /etc/mailproxy belongs to the service's group.
            _ = FileOwner.Of(Path.GetDirectoryName(_path)!)?.TryOwnByGroup(_draft);
            System.IO.File.SetUnixFileMode(_draft, NewMode);
            return;
        }

        if (FileOwner.Of(_path) is { } owner && !owner.TryOwn(_draft))
        {
            throw new IOException($"{_path} belongs to another user, and would become yours. Run the command as root or as the owner. Nothing was changed.");
        }

        System.IO.File.SetUnixFileMode(_draft, System.IO.File.GetUnixFileMode(_path));
    }
}
