using System.Diagnostics;
using System.Text.Json;
using MailProxy.Routing.Consul;
using MailProxy.Routing.Consul.Client;
using MailProxy.Testing;

namespace MailProxy.Routing.Tests.Contract;

/// <summary>A real Consul agent on loopback. It keeps its data in its own folder, so it can be stopped and started again.</summary>
internal sealed class ConsulProcess : IAsyncDisposable
{
    /// <summary>The path of the Consul program: CONSUL_BINARY, or else the one in PATH. Null if there is none.</summary>
    public static string? Binary =>
        Programs.Find(Environment.GetEnvironmentVariable("CONSUL_BINARY") is { Length: > 0 } path ? Path.GetFullPath(path) : "consul");

    private readonly TempDirectory _folder = new();
    private readonly string _config;
    private readonly string _binary;
    private WatchedProcess? _process;

    /// <param name="token">A token with all rights.</param>
    /// <param name="join">The port of the server to join, or null if this agent is the server.</param>
    /// <param name="binary">The program to run instead of <see cref="Binary"/>.</param>
    public ConsulProcess(string token, int? join, string? binary = null)
    {
        _binary = binary ?? Binary!;
        Http = HeldPort.Take();
        Serf = HeldPort.Take();
        _config = Path.Combine(_folder.Path, "agent.json");
        File.WriteAllText(_config, JsonSerializer.Serialize(Settings(token, join)));
        Options = new ConsulOptions { Address = $"127.0.0.1:{Http}", Token = token };
    }

    public ConsulOptions Options { get; }

    public int Http { get; }

    public int Serf { get; }

    /// <summary>Further arguments of <c>consul agent</c>.</summary>
    public string[] Arguments { get; init; } = [];

    /// <summary>A prefix for the agent's command line, such as one of <see cref="Namespaces"/>.</summary>
    public string[] Within { get; init; } = [];

    /// <summary>The process id of the running agent.</summary>
    public int Id => _process!.Id;

    /// <summary>Starts the agent, and waits until it answers and there is a leader.</summary>
    public async Task StartAsync()
    {
        try
        {
            await RunAsync();
        }
        catch (InvalidOperationException) when (HasCrashedAtItsStart())
        {
            await KillAsync();
            await RunAsync();
        }
    }

    /// <summary>Kills the process.</summary>
    public async Task KillAsync()
    {
        if (_process is { } process)
        {
            _process = null;
            await process.DisposeAsync();
        }
    }

    /// <summary>Deletes all data of an agent that does not run.</summary>
    public void Wipe() => System.IO.Directory.Delete(Path.Combine(_folder.Path, "data"), recursive: true);

    /// <summary>Leaves the cluster, then stops.</summary>
    public async Task LeaveAsync()
    {
        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{Http}") };
        http.DefaultRequestHeaders.Add("X-Consul-Token", Options.Token);
        using var answer = await http.PutAsync("/v1/agent/leave", null);
        answer.EnsureSuccessStatusCode();
        await _process!.ExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _folder.Dispose();
    }

    private async Task RunAsync()
    {
        string[] command = [.. Within, _binary, "agent", "-config-file", _config, .. Arguments];
        _process = new WatchedProcess(new ProcessStartInfo(command[0], command[1..]));
        using var consul = ConsulClients.Create(Options, TimeProvider.System);
        await _process.ReadyAsync(() => IsReadyAsync(consul));
    }

    // A client agent of Consul 1.7.3 starts monitorACLMode before it has made the list of servers which that reads.
    // If that thread is the quicker one, the agent crashes before it listens. No setting avoids this while ACLs are on.
    private bool HasCrashedAtItsStart() => _process is { HasExited: true } process
        && process.CountOf("nil pointer dereference") > 0
        && process.CountOf("(*Client).monitorACLMode") > 0;

    // Checks readiness by creating a Consul session. That works only if there is a leader and this node is registered.
    private static async Task<bool> IsReadyAsync(IConsulClient consul)
    {
        try
        {
            await consul.Session.DestroyAsync(
                await consul.Session.CreateAsync(new MailProxy.Routing.Consul.Client.Model.SessionDefinition(), CancellationToken.None),
                CancellationToken.None);
            return true;
        }
        catch (ConsulException)
        {
            return false;
        }
    }

    private static Version VersionOf(string binary)
    {
        using var asked = Process.Start(new ProcessStartInfo(binary, ["version"]) { RedirectStandardOutput = true })!;
        var first = asked.StandardOutput.ReadToEnd().Split('\n')[0];
        return Version.Parse(first[(first.IndexOf('v', StringComparison.Ordinal) + 1)..].Split('-', '+', ' ')[0]);
    }

    private Dictionary<string, object> Settings(string token, int? join)
    {
        var version = VersionOf(_binary);
        var ports = new Dictionary<string, int>
        {
            ["http"] = Http,
            ["dns"] = -1,
            ["server"] = HeldPort.Take(),
            ["serf_lan"] = Serf,
            ["serf_wan"] = -1,
            ["grpc"] = -1
        };
        if (version >= new Version(1, 14))
        {
            ports["grpc_tls"] = -1;
        }

        // The setting for the management token was called "master" up to Consul 1.10.
        var tokens =
            new Dictionary<string, string> { ["agent"] = token, ["default"] = "", [version >= new Version(1, 11) ? "initial_management" : "master"] = token };
        var settings = new Dictionary<string, object>
        {
            ["node_name"] = join is null ? "server" : "client",
            ["data_dir"] = Path.Combine(_folder.Path, "data"),
            ["bind_addr"] = "127.0.0.1",
            ["client_addr"] = "127.0.0.1",
            ["disable_update_check"] = true,
            ["disable_host_node_id"] = true,
            ["ports"] = ports,
            ["acl"] = new Dictionary<string, object> { ["enabled"] = true, ["default_policy"] = "deny", ["tokens"] = tokens },
            ["performance"] = new Dictionary<string, int> { ["raft_multiplier"] = 1 },

            // With these settings, a failed agent is detected within a second or two instead of ten.
            ["gossip_lan"] = new Dictionary<string, object>
            {
                ["probe_interval"] = "200ms",
                ["probe_timeout"] = "100ms",
                ["suspicion_mult"] = 1,
                ["gossip_interval"] = "50ms"
            },
        };
        if (join is { } port)
        {
            settings["retry_join"] = new[] { $"127.0.0.1:{port}" };
            settings["retry_interval"] = "1s";
        }
        else
        {
            settings["server"] = true;
            settings["bootstrap_expect"] = 1;
        }

        return settings;
    }
}
