using System.Text.Json.Nodes;
using static MailProxy.Setup.Cluster.ClusterCertificates;

namespace MailProxy.Setup.Cluster;

/// <summary>What a proxy, a node for operations or a reference store has in <c>/etc/mailproxy</c>.</summary>
internal sealed class NodeFiles(ClusterFile cluster, MachineFolder folder)
{
    public const string Folder = "mailproxy";

    // Stores trust these names of the roles, so a new machine needs no restart of the stores.
    private const string ProxyName = "proxy.mailproxy.internal";
    private const string OperationsName = "operations.mailproxy.internal";
    private const string StoreName = "store.mailproxy.internal";

    // A node for operations takes these from the proxies' settings. The others have secrets that it does not need.
    private static readonly string[] SharedSections = ["Directory", "Stores", "Routing", "Limits", "Watch", "Admin", "Shared", "Log"];

    private ClusterMachine Machine => folder.Machine;

    private bool HasSeparateRights => folder.Secrets.HasSeparateRights;

    // An operations node logs in as a proxy does.
    private string[] RoleNames => HasSeparateRights && Machine.Is(MachineRole.Operations) ? [ProxyName, OperationsName] : [ProxyName];

    public static bool HasTrialCertificate(ClusterFile cluster) => !cluster.Proxy.HasCertificates;

    public void AddProxy()
    {
        var config = ProxyOrOperations();
        OwnSettings.Merge(config, Parse($$"""
            {
              "Listeners": [ {{string.Join(", ", ProxyTemplate.Listeners.Select(one => ListenerOf(one.Protocol, one.Port, one.Tls)))}} ],
              "Submission": { "Mode": "relay", "MessagesPerHour": 300, "RecipientsPerHour": 500 },
              "History": { "Folder": "/var/lib/mailproxy/history" },
              "Http": { "AgentCheck": "{{Machine.At(8082)}}" }
            }
            """));
        if (HasTrialCertificate(cluster))
        {
            config["Tls"] = Parse("""{ "Certificate": "trial.crt", "Key": "trial.key" }""");
            folder.AddCertificate($"{Folder}/trial", OfTrial, cluster.HostName, Machine.Address);
        }
        else if (cluster.Proxy.Acme is { IsOn: true, KeyFile.Length: 0 })
        {
            config["Acme"] = Parse("""{ "KeyFile": "acme.key" }""");
            AddPassword("acme.key");
        }

        OwnSettings.Merge(config, cluster.SettingsFor(MachineRole.Proxy));
        Finish<ProxyConfig>(SetupFolder.Proxy, config);
    }

    public void AddOperations()
    {
        var config = ProxyOrOperations();
        config["Admin"]!["ConsulTokenFile"] = "operator.token";
        config["Admin"]!["OperatorsFile"] = $"/etc/{Folder}/operators";
        folder.Add($"{Folder}/operator.token", ConsulFiles.TokenOf(Machine, "operator", folder.Secrets));
        if (cluster.With(MachineRole.Dovecot).Count > 0)
        {
            config["Admin"]!["DoveadmPasswordFile"] = DovecotLines.DoveadmPassword;
            AddPassword(DovecotLines.DoveadmPassword);
        }

        var ofProxies = cluster.SettingsFor(MachineRole.Proxy);
        OwnSettings.Merge(config, ofProxies.Where(section => SharedSections.Contains(section.Key, StringComparer.OrdinalIgnoreCase)));
        OwnSettings.Merge(config, cluster.SettingsFor(MachineRole.Operations));
        Finish<ProxyConfig>(SetupFolder.Proxy, config);
    }

    public void AddStore()
    {
        (string Protocol, int Port)[] ports = [("imap", 993), ("pop3", 995), ("lmtp", 24), ("sieve", 4190), ("http", 8443)];
        var listeners = ports.Select(one =>
            $$"""{ "Protocol": "{{one.Protocol}}", "Address": "{{Machine.Address}}", "Port": {{one.Port}}, "Tls": "implicit" }""");
        var config = Parse($$"""
            {
              {{Begin("store", StoreName)}},
              "Store": { "Data": "/var/lib/mailproxy" },
              "Listeners": [ {{string.Join(", ", listeners)}} ],
              "Tls": { "Certificate": "store.crt", "Key": "store.key", "ClientAuthorities": "{{OfClients}}", "RequireClientCertificate": true },
              "Access": { "TrustedClients": [ "{{ProxyName}}" ], "TrustedStores": [ "{{StoreName}}" ] },
              "Moves": { "Authorities": "{{OfStores}}", "ClientCertificate": "store-client.crt", "ClientKey": "store-client.key" },
              "Metrics": { "Listen": "{{Machine.At(8081)}}" }
            }
            """);
        if (HasSeparateRights)
        {
            config["Access"]!["TrustedOperators"] = new JsonArray(OperationsName);
        }

        folder.AddAuthority(Folder, OfClients);
        folder.AddCertificate($"{Folder}/store", OfStores, Machine.Address);
        OwnSettings.Merge(config, cluster.SettingsFor(MachineRole.Store));
        Finish<StoreConfig>(SetupFolder.Store, config);
    }

    private static JsonObject Parse(string json) => ClusterFile.Parse(Encoding.UTF8.GetBytes(json));

    // Adds the files that each node has, and returns the sections that each has.
    private string Begin(string kind, params string[] clientNames)
    {
        folder.Add($"{Folder}/consul.token", ConsulFiles.TokenOf(Machine, kind, folder.Secrets));
        folder.AddAuthority(Folder, OfStores);
        folder.AddCertificate($"{Folder}/{kind}-client", OfClients, clientNames);
        return $$"""
            "$schema": "{{FirstSetup.Schemas}}/{{kind}}.schema.json",
            "Node": { "Name": "{{Machine.Name}}", "HostName": "{{cluster.HostName}}", "Address": "{{Machine.Address}}" },
            "Consul": { "Address": "127.0.0.1:8500", "TokenFile": "consul.token" },
            "Log": { "Format": "console" }
            """;
    }

    private JsonObject ProxyOrOperations()
    {
        var config = Parse($$"""
            {
              {{Begin("proxy", RoleNames)}},
              "Routing": { "LastGood": { "File": "/var/lib/mailproxy/routing.json" } },
              "Stores": {
                "Login": "external",
                "Tls": { "Authorities": "{{OfStores}}", "ClientCertificate": "proxy-client.crt", "ClientKey": "proxy-client.key" },
                "Access": [ {{string.Join(", ", cluster.With(MachineRole.Dovecot).Select(AddAccess))}} ]
              },
              "Http": { "Admin": "{{Machine.At(8081)}}" },
              "Admin": {
                "Address": "{{Machine.Address}}", "Port": 8083, "TokenFile": "admin.token",
                "Certificate": "admin.crt", "Key": "admin.key", "Authorities": "{{OfAdmin}}"
              }
            }
            """);
        if (cluster.SettingsFor(MachineRole.Proxy)["Directory"]?["Provider"] is null)
        {
            config["Directory"] = Parse("""{ "Provider": "file", "File": { "Path": "users.json" } }""");
        }

        folder.AddAuthority(Folder, OfAdmin);
        if (!HasSeparateRights)
        {
            AddPassword(ClusterSecrets.SharedAdminToken);
            folder.AddCertificate($"{Folder}/admin", OfAdmin, Machine.Address);
            return config;
        }

        folder.Add($"{Folder}/admin.token", folder.Secrets.Password($"{Machine.Name}.admin.token"));
        folder.AddCertificate($"{Folder}/admin", OfAdmin, [Machine.Address, .. RoleNames]);
        OwnSettings.Merge(config, Parse($$"""
            {
              "Admin": { "TrustedOperators": [ "{{OperationsName}}" ] },
              "Stores": { "Access": [ {{string.Join(", ", cluster.Machines.Select(FixedAccessOf).OfType<string>())}} ] }
            }
            """));
        return config;
    }

    private static string? FixedAccessOf(ClusterMachine server)
    {
        if (!server.Is(MachineRole.Dovecot) && !server.Is(MachineRole.Store))
        {
            return null;
        }

        var login = server.Is(MachineRole.Dovecot) ? "master" : "external";
        return $$"""{ "Store": "{{server.Name}}", "Addresses": [ "{{server.Address}}" ], "Login": "{{login}}" }""";
    }

    private string AddAccess(ClusterMachine dovecot)
    {
        AddPassword(DovecotLines.PasswordFileOf(dovecot));
        return $$"""
            {
              "Store": "{{dovecot.Name}}", "CertificateName": "{{DovecotLines.CertificateNameOf(dovecot)}}",
              "MasterUser": "{{DovecotLines.MasterUserOf(Machine)}}", "MasterPasswordFile": "{{DovecotLines.PasswordFileOf(dovecot)}}"
            }
            """;
    }

    private string ListenerOf(string protocol, int port, string tls)
    {
        var balancers = cluster.Balancers.Count == 0
            ? "" : $", \"ProxyHeader\": \"trusted\", \"TrustedPeers\": {CommandOutput.JsonLine(cluster.Balancers)}";

        // This serves IPv4 too, but fails on a machine without IPv6.
        var address = Machine.Addresses.Concat(cluster.Balancers).Any(PlainAddress.IsIpV6) ? ", \"Address\": \"::\"" : "";
        return $$"""{ "Protocol": "{{protocol}}"{{address}}, "Port": {{port}}, "Tls": "{{tls}}"{{balancers}} }""";
    }

    private void AddPassword(string name) => folder.Add($"{Folder}/{name}", folder.Secrets.Password(name));

    private void Finish<T>(string name, JsonObject config)
        where T : class, INodeConfig, new()
    {
        folder.Add($"{Folder}/{name}", config, $"// {MachineFolder.Heading}\n");
        new OwnSettings(cluster, folder).CompleteAndCheck<T>(name);
    }
}
