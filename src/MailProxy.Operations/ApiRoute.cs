namespace MailProxy.Operations;

/// <summary>A request of the admin API.</summary>
/// <param name="Path">The path below <c>/api/v1</c>. A placeholder, such as <c>{node}</c>, is the operation's parameter with that name.</param>
/// <param name="Options">The operation's parameters that may be in the query, as in <c>?deadline=600</c>.</param>
internal sealed record ApiRoute(string Method, string Path, string Summary, params string[] Options)
{
    /// <summary>The operation's parameters that must be in the query.</summary>
    public IReadOnlyList<string> Needs { get; init; } = [];

    /// <summary>A flag of the operation that this request always sets, or null.</summary>
    public string? Flag { get; init; }

    /// <summary>The types that the answer's JSON can have, if the answer is the operation's last report.</summary>
    public IReadOnlyList<Type> Returns { get; init; } = [];

    /// <summary>The types of the reports before the last.</summary>
    public IReadOnlyList<Type> Reports { get; init; } = [];

    /// <summary>True if the answer is always a stream of events, because the final result alone would be useless.</summary>
    public bool IsLive { get; init; }

    public IEnumerable<string> Placeholders => Path.Split('{').Skip(1).Select(part => part.Split('}')[0]);

    /// <summary>Makes the operation's request. Returns a sentence instead, if the request is invalid.</summary>
    /// <param name="inPath">Returns the value of a placeholder in the path.</param>
    public (Request? Request, string? Problem) Bind(Operation operation, Func<string, string> inPath, IReadOnlyDictionary<string, string> query)
    {
        string[] known = [.. Needs, .. Options];
        if (query.Keys.FirstOrDefault(name => !known.Contains(name)) is { } unknown)
        {
            return (null, $"'{unknown}' is not a parameter of this request; {(known.Length == 0 ? "it has none" : $"it has {string.Join(", ", known)}")}");
        }

        if (Needs.FirstOrDefault(name => string.IsNullOrEmpty(query.GetValueOrDefault(name))) is { } missing)
        {
            return (null, $"give {missing}=...");
        }

        return operation.Bind(parameter => parameter.Name == Flag ? []
            : Placeholders.Contains(parameter.Name) ? [inPath(parameter.Name)]
            : query.TryGetValue(parameter.Name, out var value) ? [value] : null);
    }
}
