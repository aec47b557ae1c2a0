namespace MailProxy.Runtime;

/// <summary>
/// Replaces a file as a whole, so that a crash leaves either the old or the new content. Only the owner may read the file, because it has user names
/// or keys in it.
/// </summary>
public static class ReplacedFile
{
    /// <summary>Writes the file, and creates its folder if needed. When this method returns, the new content survives a crash.</summary>
    /// <exception cref="IOException">The file could not be written, and the old file is unchanged.</exception>
    /// <exception cref="UnauthorizedAccessException">The file could not be written, and the old file is unchanged.</exception>
    public static void Write(string path, Action<Stream> write)
    {
        var full = Path.GetFullPath(path);
        var folder = Path.GetDirectoryName(full)!;
        System.IO.Directory.CreateDirectory(folder);
        var draft = full + ".new";
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, Share = FileShare.None };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        using (var file = new FileStream(draft, options))
        {
            write(file);
            file.Flush(flushToDisk: true);
        }

        File.Move(draft, full, overwrite: true);

        // The rename survives a crash only after a sync of the folder.
        FolderSync.Flush(folder);
    }
}
