using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using MailProxy.Routing.Tests.Contract;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Installed;

/// <summary>A real Consul that denies everything but what the policies of docs/routing.md allow. The test itself has all rights.</summary>
internal sealed class GuardedConsul : IAsyncDisposable
{
    private readonly ConsulProcess _agent = new(Guid.NewGuid().ToString(), join: null);
    private readonly HttpClient _http = new();
    private readonly Dictionary<string, string> _rulesByToken = [];

    public string Address => _agent.Options.Address!;

    /// <summary>Returns the documented policy whose first line begins with this comment.</summary>
    public static string Policy(string role) => PageBlock.Read("routing.md")
        .Single(block => block.Text.StartsWith($"# {role}", StringComparison.Ordinal)).Text;

    public async Task StartAsync()
    {
        _http.BaseAddress = new Uri($"http://{Address}/v1/");
        _http.DefaultRequestHeaders.Add("X-Consul-Token", _agent.Options.Token);
        await _agent.StartAsync();
    }

    /// <summary>Makes a token with these rules, and writes it into a file.</summary>
    public async Task IssueAsync(string file, string rules)
    {
        var token = Guid.NewGuid().ToString();
        await AllowAsync(token, _rulesByToken[token] = rules);
        await File.WriteAllTextAsync(file, $"{token}\n");
    }

    /// <summary>Deletes the token in a file, as its end would. <see cref="RenewAsync"/> brings it back.</summary>
    public async Task RevokeAsync(string file)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, "acl/token/self") { Headers = { { "X-Consul-Token", (await File.ReadAllTextAsync(file)).Trim() } } };
        using var answer = await _http.SendAsync(request);
        var id = JsonNode.Parse(await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync())!["AccessorID"];
        (await _http.DeleteAsync($"acl/token/{id}")).EnsureSuccessStatusCode().Dispose();
    }

    public async Task RenewAsync(string file)
    {
        var token = (await File.ReadAllTextAsync(file)).Trim();
        await AllowAsync(token, _rulesByToken[token]);
    }

    public Task KillAsync() => _agent.KillAsync();

    public Task StartAgainAsync() => _agent.StartAsync();

    /// <summary>Starts Consul again without its data. The tokens work again, as after an operator has made them anew.</summary>
    public async Task LoseDataAsync()
    {
        await _agent.KillAsync();
        _agent.Wipe();
        await _agent.StartAsync();
        foreach (var (token, rules) in _rulesByToken)
        {
            await AllowAsync(token, rules);
        }
    }

    public async Task DeleteAsync(string key) => (await _http.DeleteAsync($"kv/mailproxy/{key}")).EnsureSuccessStatusCode().Dispose();

    public Task WriteAsync(string key, string value) => PutAsync($"kv/mailproxy/{key}", new StringContent(value));

    /// <summary>Returns the value of a key below <c>mailproxy/</c>; empty if there is none.</summary>
    public Task<string> ReadAsync(string key) => GetAsync($"kv/mailproxy/{key}?raw");

    public Task<string> KeysAsync(string folder) => GetAsync($"kv/mailproxy/{folder}/?keys");

    /// <summary>Returns the list that a path below <c>/v1/</c> gives.</summary>
    public async Task<JsonNode[]> ListAsync(string path) =>
        await GetAsync(path) is { Length: > 0 } text ? JsonSerializer.Deserialize<JsonNode[]>(text)! : [];

    public Task EndSessionAsync(string id) => PutAsync($"session/destroy/{id}", new StringContent(""));

    public Task RegisterAsync(string store, Dictionary<string, string> meta) =>
        PutAsync("agent/service/register", new StringContent(JsonSerializer.Serialize(
            new { ID = store, Name = "mail-store", Address = "127.0.0.1", Meta = meta })));

    public Task<byte[]> SaveAsync() => _http.GetByteArrayAsync("snapshot");

    public Task RestoreAsync(byte[] snapshot) => PutAsync("snapshot", new ByteArrayContent(snapshot));

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await _agent.DisposeAsync();
    }

    private async Task AllowAsync(string token, string rules)
    {
        var name = Guid.NewGuid().ToString();
        await PutAsync("acl/policy", new StringContent(JsonSerializer.Serialize(new { Name = name, Rules = rules })));
        await PutAsync("acl/token", new StringContent(JsonSerializer.Serialize(new { SecretID = token, Policies = new[] { new { Name = name } } })));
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
