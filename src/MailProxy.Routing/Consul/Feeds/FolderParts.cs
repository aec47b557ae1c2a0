namespace MailProxy.Routing.Consul.Feeds;

/// <summary>Joins the parts of a folder. The work and the memory for a change are those of its part. Not thread-safe.</summary>
/// <param name="known">The content in use, with which the first result is compared and shares its memory.</param>
internal sealed class FolderParts<T>(KvMap<T> map, string folder, FolderContent<T> known, ILogger logger)
    where T : notnull
{
    private readonly Dictionary<string, Part> _parts = new(StringComparer.Ordinal);
    private readonly FolderReader<T> _misspeltReader = new(map, folder, logger);

    // Without the keys in another spelling, whose name may belong to any part.
    private readonly ShardedMap<T> _values = ShardedMap<T>.Of(known.Values);
    private readonly ShardedMap<string> _unreadable = ShardedMap<string>.Of(known.Unreadable);
    private HashSet<string> _touched = new(StringComparer.Ordinal);
    private FolderContent<T> _last = known;
    private FolderContent<T>? _misspelt;
    private ulong _oldest = ulong.MaxValue;
    private bool _hasGoneBack;

    /// <summary>The number of keys.</summary>
    public int Count => _parts.Values.Sum(part => part.Count);

    public int Largest => _parts.Values.Select(part => part.Count).DefaultIfEmpty().Max();

    /// <summary>The index of the newest change in any part.</summary>
    public ulong Heard { get; private set; }

    public void Take(string beginning, ConsulAnswer<IReadOnlyList<KvPair>> answer)
    {
        var before = _parts.GetValueOrDefault(beginning) ?? new(new(map, folder, logger), [], [], 0, 0, 0);
        var byExactness = answer.Value.ToLookup(before.Reader.IsExact);
        var content = before.Reader.Read([.. byExactness[true]], FolderContent<T>.Empty);
        foreach (var name in before.Names.Where(name => !content.Has(name)))
        {
            Remove(name);
        }

        var shared = new HashSet<T>();
        List<string> names = new(content.Values.Count);
        foreach (var pair in byExactness[true])
        {
            var name = pair.Key[folder.Length..];
            if (content.Has(name))
            {
                names.Add(Put(name, content, shared, pair.ModifyIndex));
            }
        }

        var newest = answer.Value.Select(pair => pair.ModifyIndex).DefaultIfEmpty().Max();
        _hasGoneBack |= answer.Index < before.Index || (answer.Value.Count == 0 && before.Count > 0);
        Heard = (answer.Value.Count, newest) == (before.Count, before.Newest) ? Heard : Math.Max(Heard, answer.Index);
        _parts[beginning] = new(before.Reader, names, [.. byExactness[false]], answer.Value.Count, newest, answer.Index);
    }

    /// <summary>Returns what the parts have brought since the last call. Before the first, all of them must have been taken.</summary>
    public PartsChange<T> Finish()
    {
        if (_misspelt is null)
        {
            var present = _parts.Values.SelectMany(part => part.Names).ToHashSet(StringComparer.Ordinal);
            _last.Names.Where(name => !present.Contains(name)).ToList().ForEach(Remove);
        }

        var exact = new FolderContent<T>(_values, _unreadable);
        var misspelt = _misspeltReader.Read(
            [.. _parts.Values.SelectMany(part => part.Misspelt).OrderBy(pair => pair.Key, StringComparer.Ordinal)], FolderContent<T>.Empty, exact.Has);
        var next = new FolderContent<T>(_values.Copy().SetAll(misspelt.Values), _unreadable.Copy().SetAll(misspelt.Unreadable));
        _touched.UnionWith(misspelt.Names.Concat(_misspelt?.Names ?? []));
        var change = new PartsChange<T>(next, [.. _last.Names.Any() ? _touched.Where(name => !next.IsSameAt(name, _last)) : _touched])
        {
            Newest = _parts.Values.Select(part => part.Newest).DefaultIfEmpty().Max(),
            Oldest = _oldest,
            HasGoneBack = _hasGoneBack,
            Problems = [.. _parts.Values.SelectMany(part => part.Reader.AllProblems), .. _misspeltReader.AllProblems],
        };
        (_last, _misspelt, _touched, _oldest, _hasGoneBack) = (next, misspelt, new(StringComparer.Ordinal), ulong.MaxValue, false);
        return change;
    }

    private void Remove(string name)
    {
        _values.Remove(name);
        _unreadable.Remove(name);
        _touched.Add(name);
    }

    // Returns the name's one copy. Equal values get one copy too, because most pins name one of a few stores.
    private string Put(string name, FolderContent<T> content, HashSet<T> shared, ulong index)
    {
        if (!content.Values.TryGetValue(name, out var value))
        {
            Remove(name);
            _unreadable.Set(name, content.Unreadable[name]);
            return name;
        }

        if (_values.TryGetValue(name, out var stored, out var old) && old.Equals(value))
        {
            return stored;
        }

        shared.Add(value);
        _values.Set(name, shared.TryGetValue(value, out var equal) ? equal : value);
        _unreadable.Remove(name);
        _touched.Add(name);
        _oldest = Math.Min(_oldest, index);
        return stored ?? name;
    }

    private sealed record Part(FolderReader<T> Reader, List<string> Names, List<KvPair> Misspelt, int Count, ulong Newest, ulong Index);
}

/// <param name="Changed">The names that are new, gone or different.</param>
internal sealed record PartsChange<T>(FolderContent<T> Next, List<string> Changed)
    where T : notnull
{
    /// <summary>The highest ModifyIndex in the folder.</summary>
    public ulong Newest { get; init; }

    /// <summary>The lowest ModifyIndex of a key that is new or different.</summary>
    public ulong Oldest { get; init; }

    /// <summary>True if a part's index is lower than before, or says nothing any more.</summary>
    public bool HasGoneBack { get; init; }

    public IReadOnlyList<string> Problems { get; init; } = [];
}
