using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using MailProxy.EndToEnd.Tests.Shipped;
using MailProxy.Routing.Tests.Contract;

namespace MailProxy.EndToEnd.Tests.Installed;

/// <summary>A real Consul that denies everything but what the policies of docs/routing.md allow. The test itself has all rights.</summary>
internal sealed class GuardedConsul : IAsyncDisposable
{
    private readonly ConsulProcess _agent = new(Guid.NewGuid().ToString(), join: null);
    private readonly HttpClient _http = new();

    public string Address => _agent.Options.Address!;

    /// <summary>Returns the documented policy whose first line begins with this comment.</summary>
    public static string Policy(string role) => ShippedFile.Read("docs", "routing.md").Split("```hcl\n")
        .Single(block => block.StartsWith($"# {role}", StringComparison.Ordinal)).Split("```")[0];

    public async Task StartAsync()
    {
        _http.BaseAddress = new Uri($"http://{Address}/v1/");
        _http.DefaultRequestHeaders.Add("X-Consul-Token", _agent.Options.Token);
        await _agent.StartAsync();
    }

    /// <summary>Makes a token with these rules, and writes it into a file.</summary>
    public async Task IssueAsync(string file, string rules)
    {
        var name = Guid.NewGuid().ToString();
        await PutAsync("acl/policy", JsonContent.Create(new { Name = name, Rules = rules }));
        var token = await PutAsync("acl/token", JsonContent.Create(new { Policies = new[] { new { Name = name } } }));
        await File.WriteAllTextAsync(file, $"{JsonNode.Parse(token)!["SecretID"]}\n");
    }

    public Task WriteAsync(string key, string value) => PutAsync($"kv/mailproxy/{key}", new StringContent(value));

    /// <summary>Returns the value of a key below <c>mailproxy/</c>; empty if there is none.</summary>
    public Task<string> ReadAsync(string key) => GetAsync($"kv/mailproxy/{key}?raw");

    public Task<string> KeysAsync(string folder) => GetAsync($"kv/mailproxy/{folder}/?keys");

    public Task RegisterAsync(string store, Dictionary<string, string> meta) =>
        PutAsync("agent/service/register", new StringContent(System.Text.Json.JsonSerializer.Serialize(
            new { ID = store, Name = "mail-store", Address = "127.0.0.1", Meta = meta })));

    public Task<byte[]> SaveAsync() => _http.GetByteArrayAsync("snapshot");

    public Task RestoreAsync(byte[] snapshot) => PutAsync("snapshot", new ByteArrayContent(snapshot));

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await _agent.DisposeAsync();
    }

    private async Task<string> GetAsync(string path)
    {
        using var answer = await _http.GetAsync(path);
        return answer.StatusCode == HttpStatusCode.NotFound ? "" : await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
    }

    private async Task<string> PutAsync(string path, HttpContent content)
    {
        using var answer = await _http.PutAsync(path, content);
        var text = await answer.Content.ReadAsStringAsync();
        return answer.IsSuccessStatusCode ? text : throw new InvalidOperationException($"{path}: {text}");
    }
}
