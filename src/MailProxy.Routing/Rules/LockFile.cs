namespace MailProxy.Routing.Rules;

/// <summary>Locks on a proxy's own disk: on each line a name, a tab and a note.</summary>
internal static class LockFile
{
    /// <exception cref="IOException">The file may exist, and cannot be read.</exception>
    public static Dictionary<string, string> Read(string path)
    {
        var locks = new Dictionary<string, string>();
        foreach (var line in LinesOf(path))
        {
            var parts = line.Split('\t', 2);
            if (parts[0].Trim() is { Length: > 0 } name)
            {
                locks.TryAdd(name.ToLowerInvariant(), parts.ElementAtOrDefault(1) ?? "");
            }
        }

        return locks;
    }

    /// <exception cref="IOException">The file cannot be written. The message is for the operator who has changed a lock.</exception>
    public static void Write(string path, IReadOnlyDictionary<string, string> locks)
    {
        var text = string.Concat(locks.Select(one => $"{one.Key}\t{one.Value}\n"));
        try
        {
            ReplacedFile.Write(path, file => file.Write(Encoding.UTF8.GetBytes(text)));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new IOException(
                $"the change applies, but a restart would undo it, because '{path}' cannot be written: {exception.Message} "
                + "Make that folder writable, or name another in Routing:LockFile (with Consul: Routing:LastGood:File)",
                exception);
        }
    }

    // File.Exists would also be false in a folder that the proxy may not read.
    private static string[] LinesOf(string path)
    {
        try
        {
            return path.Length == 0 ? [] : File.ReadAllLines(path);
        }
        catch (Exception exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            return [];
        }
    }
}
