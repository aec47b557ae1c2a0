using System.Security.Cryptography;
using MailProxy.Routing.Consul.Setup;

namespace MailProxy.Setup.Cluster;

/// <summary>The configuration of a machine's Consul agent, with TLS and access control, and the machine's tokens.</summary>
internal static class ConsulFiles
{
    public const int HttpsPort = 8501;
    public const string Datacenter = "dc1";

    /// <summary>The secret with which <c>init consul</c> connects.</summary>
    public const string OperatorCertificate = "consul-client.pem";

    private const string Agent = "agent";
    private const string Folder = "mailproxy-consul";

    private const string Unit = $"""
        # {MachineFolder.Heading}
        [Unit]
        Description=Consul agent for MailProxy
        Wants=network-online.target
        After=network-online.target
        Before=mailproxy-proxy.service mailproxy-store.service
        StartLimitIntervalSec=0

        [Service]
        Type=exec
        ExecStart=consul agent -config-dir=/etc/{Folder}
        ExecReload=/bin/sh -c 'kill -HUP $MAINPID'
        # An agent that stops without leaving the cluster ends with 1.
        SuccessExitStatus=1
        Restart=always
        RestartSec=2
        User=consul
        StateDirectory={Folder}
        StateDirectoryMode=0700
        LimitNOFILE=65536
        NoNewPrivileges=yes
        ProtectSystem=strict
        ProtectHome=yes
        PrivateTmp=yes

        [Install]
        WantedBy=multi-user.target
        """;

    /// <summary>The policies that machines share, by the purposes of their tokens.</summary>
    public static IReadOnlyDictionary<string, ConsulPolicy> Policies { get; } = new Dictionary<string, ConsulPolicy>
    {
        ["proxy"] = ConsulPolicy.OfProxy(new()),
        ["store"] = ConsulPolicy.OfStore(new()),
        ["operator"] = ConsulPolicy.OfOperator(new()),
    };

    /// <summary>Lists the purposes for which a machine has a token.</summary>
    public static IEnumerable<string> PurposesOf(ClusterMachine machine)
    {
        (string Purpose, bool IsNeeded)[] all =
        [
            (Agent, machine.HasAgent), ("proxy", machine.RunsProxy), ("store", machine.Is(MachineRole.Store)),
            ("operator", machine.Is(MachineRole.Operations)),
        ];
        return all.Where(token => token.IsNeeded).Select(token => token.Purpose);
    }

    public static ConsulPolicy PolicyOf(ClusterMachine machine, string purpose) =>
        purpose == Agent ? ConsulPolicy.OfAgent(machine.Name) : Policies[purpose];

    public static string TokenOf(ClusterMachine machine, string purpose, ClusterSecrets secrets) =>
        secrets.Token($"{machine.Name}.{purpose}.token");

    public static void Add(ClusterFile cluster, MachineFolder folder)
    {
        var (machine, secrets, servers) = (folder.Machine, folder.Secrets, cluster.With(MachineRole.Consul));
        var isServer = machine.Is(MachineRole.Consul);

        // The names are those of Consul 1.7. Later versions have others for TLS and the management token, but read these too.
        // An agent that left at a stop would take its store out of the catalog. A proxy holds many watches at its agent.
        var config = ClusterFile.Parse(Encoding.UTF8.GetBytes($$"""
            {
              "datacenter": "{{Datacenter}}",
              "node_name": "{{machine.Name}}",
              "data_dir": "/var/lib/{{Folder}}",
              "bind_addr": "{{machine.Address}}",
              "retry_join": {{CommandOutput.JsonLine(servers.Where(server => server != machine).Select(server => server.At(8301)))}},
              "retry_interval": "5s",
              "leave_on_terminate": false,
              "disable_update_check": true,
              "connect": { "enabled": false },
              "ports": { "dns": -1, "serf_wan": -1 },
              "limits": { "http_max_conns_per_client": 1000 },
              "ca_file": "/etc/{{Folder}}/{{ClusterCertificates.OfConsul}}",
              "cert_file": "/etc/{{Folder}}/consul.crt",
              "key_file": "/etc/{{Folder}}/consul.key",
              "verify_incoming": true,
              "verify_outgoing": true,
              "verify_server_hostname": true,
              "acl": { "enabled": true, "default_policy": "deny", "tokens": {} }
            }
            """));
        config["encrypt"] = secrets.Keep(ClusterSecrets.GossipKey, () => Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)));
        config["acl"]!["tokens"]!["agent"] = TokenOf(machine, Agent, secrets);
        if (isServer)
        {
            config["server"] = true;
            config["bootstrap_expect"] = servers.Count;
            if (servers.Count >= 3)
            {
                // Otherwise Consul removes a lost server from its voters, and that one cannot restore the quorum after a second loss.
                config["autopilot"] = new System.Text.Json.Nodes.JsonObject { ["min_quorum"] = servers.Count };
            }

            config["addresses"] = new System.Text.Json.Nodes.JsonObject { ["https"] = machine.Address };
            config["ports"]!["https"] = HttpsPort;
            config["acl"]!["tokens"]!["master"] = secrets.Token(ClusterSecrets.ManagementToken);
        }

        folder.Add($"{Folder}/consul.json", config);
        folder.Add($"systemd/system/{Folder}.service", Unit);
        folder.AddAuthority(Folder, ClusterCertificates.OfConsul);

        // Only a certificate for server.DATACENTER.consul lets an agent take part in Raft.
        var name = $"{(isServer ? "server" : "client")}.{Datacenter}.consul";
        folder.AddCertificate($"{Folder}/consul", ClusterCertificates.OfConsul, name, machine.Address);
    }
}
