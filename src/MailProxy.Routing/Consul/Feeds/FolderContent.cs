namespace MailProxy.Routing.Consul.Feeds;

/// <summary>The values in a folder of Consul's keys. An object of this type never changes.</summary>
/// <param name="Values">The values in use, by the name of their key.</param>
/// <param name="Unreadable">
/// For each key whose value cannot be read: the reason. If the proxy goes on using a key's earlier value, that key is left out.
/// </param>
internal sealed record FolderContent<T>(IReadOnlyDictionary<string, T> Values, IReadOnlyDictionary<string, string> Unreadable)
    where T : notnull
{
    public static readonly FolderContent<T> Empty = new(new Dictionary<string, T>(), new Dictionary<string, string>());

    public IEnumerable<string> Names => Values.Keys.Concat(Unreadable.Keys);

    public bool Has(string name) => Values.ContainsKey(name) || Unreadable.ContainsKey(name);

    public bool IsSameAt(string name, FolderContent<T> other) =>
        Values.TryGetValue(name, out var own) == other.Values.TryGetValue(name, out var theirs) && EqualityComparer<T>.Default.Equals(own, theirs)
        && Unreadable.GetValueOrDefault(name) == other.Unreadable.GetValueOrDefault(name);

    /// <summary>Lists the keys whose values differ, and the keys that only one of the two folders has.</summary>
    public List<string> Differences(FolderContent<T> other)
    {
        List<string> names = [];
        Compare(Values, other.Values, names);
        Compare(Unreadable, other.Unreadable, names);
        return names;
    }

    private static void Compare<TValue>(IReadOnlyDictionary<string, TValue> left, IReadOnlyDictionary<string, TValue> right, List<string> names)
        where TValue : notnull
    {
        var common = 0;
        foreach (var (name, value) in left)
        {
            var isThere = right.TryGetValue(name, out var now);
            common += isThere ? 1 : 0;
            if (!isThere || !value.Equals(now))
            {
                names.Add(name);
            }
        }

        if (common < right.Count)
        {
            names.AddRange(right.Keys.Where(name => !left.ContainsKey(name)));
        }
    }
}
