namespace MailProxy.Routing.Rules;

/// <summary>Locks on a proxy's own disk: on each line a name, a tab and a note. An empty path means no file.</summary>
internal static class LockFile
{
    /// <exception cref="IOException">The file exists, and cannot be read.</exception>
    public static Dictionary<string, string> Read(string path)
    {
        var locks = new Dictionary<string, string>();
        foreach (var line in File.Exists(path) ? File.ReadLines(path) : [])
        {
            var parts = line.Split('\t', 2);
            if (parts[0].Trim() is { Length: > 0 } name)
            {
                locks.TryAdd(name.ToLowerInvariant(), parts.ElementAtOrDefault(1) ?? "");
            }
        }

        return locks;
    }

    /// <exception cref="IOException">The file cannot be written.</exception>
    public static void Write(string path, IReadOnlyDictionary<string, string> locks)
    {
        if (path.Length > 0)
        {
            var text = string.Concat(locks.Select(one => $"{one.Key}\t{one.Value}\n"));
            ReplacedFile.Write(path, file => file.Write(Encoding.UTF8.GetBytes(text)));
        }
    }
}
