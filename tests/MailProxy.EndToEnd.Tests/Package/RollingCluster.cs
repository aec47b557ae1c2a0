using System.Text.Json;
using System.Text.Json.Nodes;
using MailProxy.EndToEnd.Tests.HaProxy;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.MoveApi;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Package;

/// <summary>Three machines named node-1 to node-3 behind HAProxy. Each has the package installed, and is a proxy of the same dev cluster.</summary>
internal sealed class RollingCluster(DevClusterFixture cluster) : IAsyncDisposable
{
    private readonly TempDirectory _folder = new();
    private readonly List<Machine> _machines = [];
    private HaProxyProcess? _balancer;

    public IReadOnlyList<Machine> Machines => _machines;

    /// <summary>The balancer's port for IMAP without TLS.</summary>
    public int Port { get; } = HeldPort.Take();

    /// <param name="package">The package file that is installed on the machines at the start.</param>
    public async Task StartAsync(string package)
    {
        var servers = new List<string>();
        for (var number = 1; number <= 3; number++)
        {
            var (imap, health, agent) = (HeldPort.Take(), HeldPort.Take(), HeldPort.Take());
            var machine = await Machine.StartAsync($"--bind-ro={package}:/mnt/first.deb", $"--bind-ro={cluster.Data}:/mnt/cluster");
            _machines.Add(machine);
            await machine.RunAsync($$"""
                dpkg --install /mnt/first.deb
                cp -r /mnt/cluster/{tls,users.json,admin.token} /etc/mailproxy
                cat > /etc/mailproxy/proxy.json <<'END-OF-FILE'
                {{await ConfigurationAsync($"node-{number}", imap, health, agent)}}
                END-OF-FILE
                chgrp -R mailproxy /etc/mailproxy; chmod -R g+rX /etc/mailproxy
                systemctl enable --now mailproxy-proxy
                """);
            await machine.WaitAsync($"(exec 3<>/dev/tcp/127.0.0.1/{imap}) 2>/dev/null");
            servers.Add($"server node-{number} 127.0.0.1:{imap} check port {health} agent-check agent-port {agent}");
        }

        // The health checks of deploy/haproxy/haproxy.cfg, but more frequent. A slow answer on a busy machine must not count as a failure.
        _balancer = await HaProxyProcess.StartAsync(_folder, $"""
            listen imap
                bind 127.0.0.1:{Port}
                no log
                timeout client 2h
                timeout server 2h
                timeout check 1m
                balance leastconn
                retries 2
                option redispatch 1
                option httpchk GET /readyz
                default-server inter 500ms fall 2 rise 2 agent-inter 500ms
                {string.Join("\n    ", servers)}
            """);
    }

    /// <summary>Runs deploy/rolling-upgrade.</summary>
    /// <param name="count">The number of machines to upgrade, beginning with the first.</param>
    public async Task<ProgramResult> UpgradeAsync(string package, int count, params string[] options)
    {
        await File.WriteAllTextAsync(_folder.File("shell"), $$"""
            exec {{ShellWord.Of(Namespaces.Tool)}} enter "${1%-*}" "${1#*-}" --all -- env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin sh -c "$2"
            """);
        var nodes = _machines.Take(count).Select((machine, index) => $"node-{index + 1}={machine.Id}-{machine.Init}");
        return await ForeignProgram.RunAsync(
            ShippedFile.Path("deploy", "rolling-upgrade"), [package, .. nodes, "--shell", $"sh {_folder.File("shell")}", "--settle", "2", .. options],
            patience: TimeSpan.FromMinutes(15));
    }

    public async ValueTask DisposeAsync()
    {
        await (_balancer?.DisposeAsync() ?? ValueTask.CompletedTask);
        await Task.WhenAll(_machines.Select(machine => machine.DisposeAsync().AsTask()));
        _folder.Dispose();
    }

    private async Task<string> ConfigurationAsync(string name, int imap, int health, int agent)
    {
        var text = await File.ReadAllTextAsync(Path.Combine(cluster.Data, "proxy.json"));
        var configuration = JsonNode.Parse(text.Replace(cluster.Data, "/etc/mailproxy", StringComparison.Ordinal))!;
        configuration["Node"]!["Name"] = name;
        configuration["Listeners"] = JsonSerializer.SerializeToNode(new[] { new { Protocol = "imap", Address = "127.0.0.1", Port = imap, Tls = "starttls" } });
        configuration["Admin"]![nameof(Port)] = HeldPort.Take();
        configuration["Http"] = new JsonObject { ["Admin"] = $"127.0.0.1:{health}", ["AgentCheck"] = $"127.0.0.1:{agent}" };
        configuration["Routing"] = new JsonObject { ["LastGood"] = new JsonObject { ["File"] = "/var/lib/mailproxy/routing.json" } };
        configuration["Drain"] = new JsonObject { ["Grace"] = "3s" };
        configuration["Log"] = new JsonObject { ["Level"] = "warning" };
        return configuration.ToJsonString();
    }
}
