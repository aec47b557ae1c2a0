namespace MailProxy.Routing.Consul.Snapshot;

internal sealed class RoutingSnapshotFile(string path)
{
    // A larger file cannot be a routing snapshot: a million pins need about 50 MB.
    private const long LengthLimit = 256 * 1024 * 1024;

    public string Path => path;

    /// <summary>Returns false if there are no routes to use.</summary>
    /// <param name="problem">The reason why the file cannot be used, or null if there is no file.</param>
    public bool TryRead([NotNullWhen(true)] out RoutingSnapshot? saved, out string? problem)
    {
        (saved, problem) = (null, null);
        try
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read);
            if (file.Length > LengthLimit)
            {
                problem = $"it is {file.Length} bytes long";
                return false;
            }

            saved = JsonSerializer.Deserialize(file, ConsulJson.Default.RoutingSnapshot);
        }
        catch (Exception exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            return false;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or JsonException or OutOfMemoryException)
        {
            problem = exception.Message;
            return false;
        }

        if (saved is not { Layout: RoutingSnapshot.CurrentLayout })
        {
            problem = saved is null ? "it is empty" : $"its layout is {saved.Layout}, but this version reads only {RoutingSnapshot.CurrentLayout}";
            saved = null;
        }

        return saved is not null;
    }

    /// <exception cref="IOException">The file could not be written, and the old file is unchanged.</exception>
    /// <exception cref="UnauthorizedAccessException">The file could not be written, and the old file is unchanged.</exception>
    public void Write(RoutingSnapshot saved) => ReplacedFile.Write(path, file => JsonSerializer.Serialize(file, saved, ConsulJson.Default.RoutingSnapshot));
}
