namespace MailProxy.Store.Sieve;

/// <summary>A command or a test.</summary>
/// <param name="Name">The name in lower case.</param>
internal sealed record SieveNode(string Name, int Line)
{
    /// <summary>The arguments. <see cref="SieveChecker"/> moves the tagged arguments to <see cref="Tags"/>.</summary>
    public List<SieveWord> Arguments { get; } = [];

    /// <summary>The tags with their arguments, by group. A group is a set of mutually exclusive tags, such as the match types.</summary>
    public Dictionary<string, (string Name, SieveWord? Value)> Tags { get; } = [];

    public List<SieveNode> Tests { get; } = [];

    public bool HasTestList { get; set; }

    public List<SieveNode>? Block { get; set; }

    public string? Tag(string group) => Tags.GetValueOrDefault(group).Name;

    public SieveWord? ValueOf(string group) => Tags.GetValueOrDefault(group).Value;
}

/// <summary>A token, or a list of strings.</summary>
internal sealed record SieveWord(SieveWordKind Kind, int Line, IReadOnlyList<string> Texts, long Number = 0)
{
    public string Text => Texts[0];
}

internal enum SieveWordKind
{
    Identifier,
    Tag,
    Number,
    Text,
    List,
    Symbol,
    End,
}
