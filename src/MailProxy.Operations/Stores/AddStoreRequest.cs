namespace MailProxy.Operations.Stores;

public sealed record AddStoreRequest : Request<AddedStore>
{
    [Argument("ID", "The store's id, by which routes name it.")]
    public required string Store { get; init; }

    [Argument("ADDRESS", "The host name or IP address at which the proxies reach it.")]
    public required string Address { get; init; }

    [Argument("KEY=VALUE", "Keys of docs/routing.md, such as login=master or imap=143. If no port is named, the usual ones are tried.")]
    public IReadOnlyList<string> Meta { get; init; } = [];

    [Option("The server's name, which should begin with mail-. Default: mail-ADDRESS.")]
    public string? Server { get; init; }

    [Option("Its share among the store's servers.", Min = 1, Max = ushort.MaxValue)]
    public int Weight { get; init; } = 1;

    [Option("Change the registration that this server has.")]
    public bool Replace { get; init; }

    [Option("The address of the mail server's own Consul agent, which keeps the registration and checks a port. Default: it has none.", IsLocal = true)]
    public string? Agent { get; init; }
}

/// <param name="Server">The name of its node in Consul.</param>
/// <param name="Meta">The keys of its registration, with the ports that were found.</param>
public sealed record AddedStore(string Store, string Address, string Server, IReadOnlyDictionary<string, string> Meta) : Answer
{
    /// <summary>What was tried, and the warnings.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    // A terminal has seen each line as it came.
    internal override string? ToText() => Notes.Count == 0 ? null : string.Join('\n', Notes);
}
