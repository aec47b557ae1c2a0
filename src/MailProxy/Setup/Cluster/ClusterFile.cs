using System.Text.Json.Nodes;
using Microsoft.Extensions.Configuration;

namespace MailProxy.Setup.Cluster;

/// <summary>The one file that describes a cluster. docs/cluster.md has its format.</summary>
internal sealed class ClusterFile
{
    private static readonly JsonDocumentOptions Lenient = new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    // The other files depend on these, or they differ from machine to machine.
    private static readonly string[] Fixed =
    [
        "Proxy:Node", "Proxy:Consul", "Proxy:Routing:Mode", "Store:Node", "Store:Consul", "Store:Pair", "Operations:Node", "Operations:Consul",
    ];

    private JsonObject _text = [];

    /// <summary>The name to which mail programs connect.</summary>
    public string HostName { get; set; } = "";

    /// <summary>The addresses that send a PROXY header.</summary>
    public List<string> Balancers { get; set; } = [];

    public List<ClusterMachine> Machines { get; set; } = [];

    /// <summary>This and the next two give the names and types of the settings. <see cref="SettingsFor"/> has their text.</summary>
    public ProxyConfig Proxy { get; set; } = new();

    public ProxyConfig Operations { get; set; } = new();

    public StoreConfig Store { get; set; } = new();

    internal string FullName { get; private set; } = "";

    /// <summary>The folder that gets the machines' folders.</summary>
    internal string Output => Path.ChangeExtension(FullName, null);

    /// <exception cref="InvalidConfigurationException">The file has errors.</exception>
    public static ClusterFile Read(string path)
    {
        var file = ConfigFile.Read(path);
        var errors = file.Errors.ToList();
        var root = new ConfigurationBuilder().AddInMemoryCollection(file.Values).Build();
        new ConfigurationChecker(root, typeof(ClusterFile), errors, []).Check();
        var cluster = new ClusterFile { FullName = path };
        if (errors.Count == 0)
        {
            root.Bind(cluster);
            errors.AddRange(cluster.Validate());
            errors.AddRange(Fixed.Where(file.Has).Select(name => $"{name}: this cannot be set for all machines. Leave it out."));
        }

        if (errors.Count > 0)
        {
            throw new InvalidConfigurationException(path, new SettingOrigins(file, new Dictionary<string, string?>(), root).Place(errors));
        }

        cluster._text = Parse(ConfigText.Read(path).Octets);
        return cluster;
    }

    /// <summary>Reads JSON as configurations are read: with comments, and with names in any case.</summary>
    public static JsonObject Parse(ReadOnlySpan<byte> json) =>
        JsonNode.Parse(json, new() { PropertyNameCaseInsensitive = true }, Lenient)!.AsObject();

    public IReadOnlyList<ClusterMachine> With(MachineRole role) => Machines.FindAll(machine => machine.Is(role));

    /// <summary>Returns a copy of what the operator has written for each node with this role.</summary>
    public JsonObject SettingsFor(MachineRole role) =>
        Parse(Encoding.UTF8.GetBytes((_text[role.ToString()] as JsonObject)?.ToJsonString() ?? "{}"));

    private IEnumerable<string> Validate()
    {
        if (!Path.HasExtension(FullName) || Path.GetFileNameWithoutExtension(FullName).Length == 0)
        {
            yield return "give this file a name such as cluster.json. The folders are then written to cluster/.";
        }

        if (Uri.CheckHostName(HostName) != UriHostNameType.Dns || !Ascii.IsValid(HostName))
        {
            yield return "HostName: give the name to which mail clients connect, in ASCII, such as mail.example.org.";
        }

        foreach (var (index, machine) in Machines.Index())
        {
            foreach (var error in machine.Validate($"Machines:{index}"))
            {
                yield return error;
            }

            if (Machines.Take(index).Any(other => other.Name == machine.Name || other.Address == machine.Address))
            {
                yield return $"Machines:{index}: an earlier machine has this name or address.";
            }
        }

        // An agent sends from its one address.
        if (Machines.Where(machine => machine.HasAgent).DistinctBy(machine => machine.IsIpV6).ToList() is [var first, var second])
        {
            yield return $"Machines: the Consul agents of {first.Name} and {second.Name} would not reach each other. "
                + "Give all machines an IPv4 Address, or all an IPv6 Address. Only Dovecots without the role consul may differ.";
        }

        foreach (var role in new[] { MachineRole.Consul, MachineRole.Operations, MachineRole.Proxy }.Where(role => With(role).Count == 0))
        {
            yield return $"Machines: at least one needs the role {role.ToString().ToLowerInvariant()}.";
        }
    }
}
