namespace MailProxy.Operations.Proxies;

public sealed record PruneProxiesRequest : Request<PrunedProxies>
{
    [Argument("GROUP", "Only proxies with this Node:Group are forgotten.")]
    public required string Group { get; init; }

    [Option("In a pod: the living proxies are the pods of its namespace with these labels.", Placeholder = "SELECTOR", IsLocal = true)]
    public string? Pods { get; init; }

    [Option("A shell command that prints the name of each living proxy on a line.", Placeholder = "COMMAND", IsLocal = true)]
    public string? List { get; init; }

    internal override string? Problem() => Pods is null == List is null ? "Give either --pods or --list, on the machine itself." : null;
}

/// <param name="Kept">The silent proxies that the scheduler does not list, and that may still run.</param>
public sealed record PrunedProxies(IReadOnlyList<string> Forgotten, IReadOnlyList<KeptProxy> Kept) : Answer
{
    internal override bool IsGood => Kept.Count == 0;

    internal override string ToText() => Forgotten.Count + Kept.Count == 0
        ? "No silent proxy of this group is missing from the list."
        : ControlCharacters.Escape(string.Join(' ', [.. Forgotten.Select(node => $"{node} is forgotten."), .. Kept.Select(proxy => proxy.Reason)]));
}

public sealed record KeptProxy(string Node, string Reason);
