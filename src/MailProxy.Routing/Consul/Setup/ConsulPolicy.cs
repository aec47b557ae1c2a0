namespace MailProxy.Routing.Consul.Setup;

/// <summary>The rights that a role needs in Consul. docs/routing.md has the same rules, with their reasons.</summary>
public sealed record ConsulPolicy(string Name, IReadOnlyList<ConsulRule> Rules)
{
    /// <summary>Nodes of mail servers without an agent have names that begin so. An operator may write only these.</summary>
    public const string ServerPrefix = "mail-";

    private const string Read = "read";
    private const string Write = "write";

    private static readonly ConsulRule[] WithAgents = [new("session_prefix", "", Write), new("service_prefix", "", Read), new("node_prefix", "", Read)];

    /// <summary>The rules in Consul's language.</summary>
    public string Text => string.Concat(Rules.Select(rule => $"{rule}\n"));

    public static ConsulPolicy OfProxy(ConsulOptions consul) => new("mailproxy-proxy",
    [
        .. Folders(consul, Read, ""),
        .. Folders(consul, Write, "proxies/", "moves/", "places/", "members/"),
        ForAcme(consul),
        .. consul.SessionNode.Length == 0
            ? [.. WithAgents, new("service", Registration.ProxyRegistration.ServiceName, Write)]
            : WithoutAgents(consul, new("service", consul.StoreServiceName, Read), new("node_prefix", ServerPrefix, Read)),
    ]);

    public static ConsulPolicy OfStore(ConsulOptions consul) => new("mailproxy-store",
    [
        new("service", consul.StoreServiceName, Write),
        new("node_prefix", "", Read),
        .. Folders(consul, Write, "identities/"),
        .. Folders(consul, Read, "users/", "domains/", "stores/"),
        new("key", new ConsulKeys(consul.Prefix).Slots, Read),
    ]);

    public static ConsulPolicy OfOperator(ConsulOptions consul) => new("mailproxy-operator",
    [
        .. Folders(consul, Read, ""),
        .. Folders(consul, Write, "users/", "moves/", "plans/", "stores/", "domains/", "places/", "members/"),
        .. Folders(consul, Write, "proxies/.copies/", "proxies/.known/", "jobs/", "room/", "locks/"),
        new("key", new ConsulKeys(consul.Prefix).Slots, Write),
        new("key", new ConsulKeys(consul.Prefix).Unpinned, Write),
        .. consul.SessionNode.Length == 0 ? WithAgents : WithoutAgents(consul),
        new("service", consul.StoreServiceName, Write),
        new("node_prefix", ServerPrefix, Write),
    ]);

    public static ConsulPolicy OfAgent(string node) =>
        new($"mailproxy-agent-{node}", [new("node", node, Write), new("service_prefix", "", Read)]);

    public static ConsulRule ForAcme(ConsulOptions consul) => Folders(consul, Write, "acme/").Single();

    public static ConsulRule ForPair(ConsulOptions consul, string store) =>
        new("key", new ConsulKeys(consul.Prefix).Pair(store), Write);

    private static ConsulRule[] WithoutAgents(ConsulOptions consul, params ConsulRule[] more) =>
        [new("node", consul.SessionNode, Write), new("session", consul.SessionNode, Write), .. more];

    private static IEnumerable<ConsulRule> Folders(ConsulOptions consul, string access, params string[] folders) =>
        folders.Select(folder => new ConsulRule("key_prefix", $"{consul.Prefix}/{folder}", access));
}

/// <param name="Kind">Such as <c>key</c> or <c>node_prefix</c>.</param>
public sealed record ConsulRule(string Kind, string Name, string Access)
{
    public override string ToString() => $"{Kind} \"{Name}\" {{ policy = \"{Access}\" }}";
}
