namespace MailProxy.Routing.Consul.Feeds;

/// <summary>
/// Reads the values in one folder of Consul's key-value store. A value that cannot be read is logged once, and /readyz lists it until it is corrected.
/// </summary>
/// <param name="folder">The name of the folder, with a slash at the end.</param>
internal sealed class FolderReader<T>(KvMap<T> map, string folder, ILogger logger)
    where T : notnull
{
    // /readyz lists at most this many keys that cannot be read. When these keys are corrected, /readyz lists the next ones.
    private const int MostProblems = 3;

    private Dictionary<string, ulong> _warned = [];
    private volatile IReadOnlyList<string> _problems = [];

    public IReadOnlyList<string> AllProblems
    {
        get => _problems;
        set => _problems = value;
    }

    /// <summary>Lists the keys that cannot be read, for /readyz.</summary>
    public IEnumerable<string> Problems
    {
        get
        {
            var all = _problems;
            return all.Count <= MostProblems ? all : [.. all.Take(MostProblems), $"{map.Name}: {all.Count - MostProblems} more keys cannot be read"];
        }
    }

    /// <summary>
    /// Returns the part of a key after the folder's name, in normalized form. Returns null for the key that stands for the folder itself. Consul's web
    /// interface creates such a key for each new folder.
    /// </summary>
    public string? NameOf(KvPair pair) =>
        !pair.Key.StartsWith(folder, StringComparison.Ordinal) || (pair.Key.EndsWith('/') && pair.Value is null or { Length: 0 })
            ? null : map.NameOf(pair.Key[folder.Length..]);

    /// <summary>True if the key is spelt as its name is.</summary>
    public bool IsExact(KvPair pair) => NameOf(pair) is { } name && IsExact(pair, name);

    /// <param name="isTaken">Returns true for a name that has a key besides these.</param>
    public FolderContent<T> Read(IReadOnlyList<KvPair> pairs, FolderContent<T> known, Func<string, bool>? isTaken = null)
    {
        var values = new Dictionary<string, T>(pairs.Count, StringComparer.Ordinal);
        var unreadable = new Dictionary<string, string>(StringComparer.Ordinal);
        var stillWarned = new Dictionary<string, ulong>();
        var told = new List<string>();
        var misspelt = new List<(KvPair Pair, string Name)>();
        foreach (var pair in pairs)
        {
            if (NameOf(pair) is not { } name)
            {
                continue;
            }

            if (IsExact(pair, name))
            {
                Take(pair, name);
            }
            else
            {
                misspelt.Add((pair, name));
            }
        }

        foreach (var (pair, name) in misspelt)
        {
            // Several keys can mean the same name, for example Alice and alice. Every proxy must then choose the same key. The key that is already in
            // normalized form (alice) wins. If there is no such key, the first one wins.
            if (values.ContainsKey(name) || unreadable.ContainsKey(name) || isTaken?.Invoke(name) == true)
            {
                Tell(pair, $"there is also {folder}{name}, which is used instead", "it has no effect");
            }
            else
            {
                Take(pair, name);
            }
        }

        (_warned, _problems) = (stillWarned, told);
        return new FolderContent<T>(values, unreadable);

        void Take(KvPair pair, string name)
        {
            if (map.NameProblem(name) is { } wrongName)
            {
                Tell(pair, wrongName, "it has no effect");
            }
            else if (map.Parse(pair.Value, out var value, out var problem))
            {
                values[name] = value;
            }
            else if (map.KeepsLastGood && known.Values.TryGetValue(name, out var lastGood))
            {
                values[name] = lastGood;
                Tell(pair, problem, "its last good value stays in use");
            }
            else
            {
                unreadable[name] = problem;
                Tell(pair, problem, "logins that depend on it get a temporary failure until it is corrected or deleted");
            }
        }

        void Tell(KvPair pair, string problem, string consequence)
        {
            var key = PrintableText.Of(pair.Key);
            told.Add($"{key} cannot be used: {PrintableText.Of(problem)}; {consequence}");
            stillWarned[pair.Key] = pair.ModifyIndex;
            if (_warned.GetValueOrDefault(pair.Key) != pair.ModifyIndex)
            {
                logger.LogWarning("Consul key {Key} cannot be used: {Problem}; {Consequence}", key, PrintableText.Of(problem), consequence);
            }
        }
    }

    private bool IsExact(KvPair pair, string name) => pair.Key.Length == folder.Length + name.Length && pair.Key.EndsWith(name, StringComparison.Ordinal);
}
