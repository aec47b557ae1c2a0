using System.Globalization;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using MailProxy.EndToEnd.Tests.Rig;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Many;

/// <summary>One <c>mailproxy dev</c> process with three stores, for a test that empties or fills whole stores.</summary>
internal sealed class ManyCluster : IMailCluster, IAsyncDisposable
{
    private readonly ClusterBuilder _builder = new();
    private readonly HttpClient _http = new();
    private MailProxyProcess _process = null!;

    public string Authority => Path.Combine(Data, "tls", "ca.pem");

    public int ProcessId => _process.Id;

    private string Data => _builder.File("data");

    /// <summary>Starts the cluster.</summary>
    /// <param name="users">The number of users in the directory. They are numbered from 1.</param>
    /// <param name="homeOf">Returns the home store of the user with this number, or null for none.</param>
    public static Task<ManyCluster> StartAsync(int users, Func<int, string?>? homeOf = null) =>
        ClusterBuilder.StartAsync(new ManyCluster(), cluster =>
        {
            var entries = Enumerable.Range(1, users).Select(number => ClusterBuilder.User(NameOf(number), homeOf?.Invoke(number)));
            cluster._builder.WriteUsers(entries, "data/users.json");
            cluster._process = cluster._builder.StartDev("data", "--stores", "3");
            return cluster._process.SeeAsync("A mail cluster is running");
        });

    public static string NameOf(int number) => string.Create(CultureInfo.InvariantCulture, $"user{number}@example.org");

    public string FileOf(string name) => Path.Combine(Data, name);

    public int Port(int standard) => _builder.Port(standard);

    /// <summary>Starts a command with the proxy's configuration.</summary>
    public MailProxyProcess Start(params string[] arguments) => MailProxyProcess.Start([.. arguments, "--config", Path.Combine(Data, "proxy.json")]);

    /// <summary>Runs a command, checks its exit code, and returns its output.</summary>
    public Task<string> RunAsync(int exit, params string[] arguments) => RunAsync(exit, arguments, command => command.Output);

    /// <summary>Runs a command that must succeed, and returns only its standard output.</summary>
    public Task<string> PrintAsync(params string[] arguments) => RunAsync(0, arguments, command => command.StandardOutput);

    private async Task<string> RunAsync(int exit, string[] arguments, Func<MailProxyProcess, string> read)
    {
        await using var command = Start(arguments);
        var code = await command.ExitAsync();
        Assert.True(code == exit, $"{string.Join(' ', arguments)} ended with {code}:\n{command.Output}\n{_process.Output}");
        return read(command);
    }

    /// <summary>Runs a command with <c>--json</c>, and returns the last JSON line of its output.</summary>
    public async Task<JsonNode> AskAsync(int exit, params string[] arguments) =>
        JsonNode.Parse((await RunAsync(exit, [.. arguments, "--json"])).Split('\n').Last(line => line.StartsWith('{')))!;

    /// <summary>Writes a Consul key under <c>mailproxy/</c>. A null value deletes the key.</summary>
    public async Task PutAsync(string key, string? value)
    {
        using var answer = value is null ? await _http.DeleteAsync(Key(key)) : await _http.PutAsync(Key(key), new StringContent(value));
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
    }

    /// <summary>Reads a Consul key under <c>mailproxy/</c>. Returns null if it does not exist.</summary>
    public async Task<string?> ValueAsync(string key)
    {
        using var answer = await _http.GetAsync(Key(key + "?raw"));
        return answer.StatusCode == HttpStatusCode.NotFound ? null : await answer.Content.ReadAsStringAsync();
    }

    /// <summary>Lists the Consul keys in a folder under <c>mailproxy/</c>, without the folder's prefix.</summary>
    public async Task<List<string>> KeysAsync(string folder)
    {
        using var answer = await _http.GetAsync(Key($"{folder}/?keys"));
        return answer.StatusCode == HttpStatusCode.NotFound
            ? []
            : [.. JsonSerializer.Deserialize<string[]>(await answer.Content.ReadAsStringAsync())!.Select(key => key[$"mailproxy/{folder}/".Length..])];
    }

    public async ValueTask DisposeAsync()
    {
        await _builder.DisposeAsync();
        _http.Dispose();
    }

    private Uri Key(string key) => new($"http://127.0.0.1:{Port(7500)}/v1/kv/mailproxy/{key}");
}
