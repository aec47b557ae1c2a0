namespace MailProxy.Proxy.Access;

/// <summary>
/// Appends lines to a file. The file is opened for each group of lines, so that logrotate can rename it at any time and needs no signal.
/// </summary>
internal sealed class FileTarget(string path) : IAccessTarget
{
    public string? Write(AccessBatch batch)
    {
        try
        {
            using var file = Open();
            var end = file.Length;
            try
            {
                file.Write(batch.Waiting);
            }
            catch (IOException)
            {
                // The disk is full. The partial write is undone, because the whole batch will be written again later.
                file.SetLength(end);
                throw;
            }

            batch.Remove(batch.Count);
            return null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return exception.Message;
        }
    }

    private FileStream Open()
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.Append,
            Access = FileAccess.Write,
            Share = FileShare.ReadWrite | FileShare.Delete,
            BufferSize = 0,
        };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead;
        }

        return new FileStream(path, options);
    }
}
