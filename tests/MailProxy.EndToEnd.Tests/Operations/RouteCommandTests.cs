using System.Text.Json;
using System.Text.Json.Nodes;
using MailProxy.Dev.Agent;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

/// <summary><c>mailproxy route</c> and <c>domain list</c>, with a Consul that knows two stores.</summary>
public sealed class RouteCommandTests : IAsyncLifetime
{
    private readonly ClusterBuilder _builder = new();
    private EmbeddedConsulAgent _consul = null!;

    public async ValueTask InitializeAsync()
    {
        _consul = await _builder.StartConsulAsync();
        using var http = new HttpClient();
        foreach (var store in new[] { "store-1", "store-2" })
        {
            var meta = new { imaps = "993", lmtp = "24", login = "external", tls = "implicit" };
            var service = new { ID = store, Name = "mail-store", Address = "127.0.0.1", Meta = meta };
            using var answer = await http.PutAsync(
                new Uri($"{_consul.Address}/v1/agent/service/register"), new StringContent(JsonSerializer.Serialize(service)));
            answer.EnsureSuccessStatusCode();
        }
    }

    public ValueTask DisposeAsync() => _builder.DisposeAsync();

    [Fact]
    public async Task It_shows_every_rule_the_store_and_the_connection()
    {
        var user = $"route{Guid.NewGuid():n}@example.org";
        var (exit, text) = await RunAsync(user);
        Assert.Equal((0, true), (exit, text.StartsWith($"{user} by imap: store-1\n", StringComparison.Ordinal)));
        Assert.Contains($"     Pin           mailproxy/users/{user}: nothing", text, StringComparison.Ordinal);
        Assert.Contains("  -> DirectoryHome home in the directory: store-1, online", text, StringComparison.Ordinal);
        Assert.Contains("TLS implicit", text, StringComparison.Ordinal);
        Assert.Contains("  login  external", text, StringComparison.Ordinal);

        await PinAsync(user, "store-2");
        (exit, var json) = await RunAsync(user, "--json", "--protocol", "lmtp");
        var report = JsonNode.Parse(json)!.AsArray().Single()!;
        Assert.Equal((0, "store-2", "Routed", "lmtp"), (exit, (string?)report["store"], (string?)report["outcome"], (string?)report["login"]));
        Assert.Equal($"pin mailproxy/users/{user}", (string?)report["detail"]);
    }

    [Fact]
    public async Task A_user_who_cannot_be_served_is_exit_code_1_with_the_reason()
    {
        var user = $"route{Guid.NewGuid():n}@example.org";
        await PinAsync(user, "store-99");
        var (exit, text) = await RunAsync(user);
        Assert.Equal(1, exit);
        Assert.Contains("no route", text, StringComparison.Ordinal);
        Assert.Contains("store-99, which is not listed", text, StringComparison.Ordinal);
        (exit, text) = await RunAsync("bob@elsewhere.example");
        Assert.Equal((1, "The domain of 'bob@elsewhere.example' is not served here."), (exit, text.Split('\n')[^1]));
    }

    [Fact]
    public async Task Without_consul_an_unknown_name_is_told_that_no_pin_was_checked()
    {
        var (exit, text) = await RunCommandAsync("", ["route", "nobody@example.org", "--set", "Consul:Address=127.0.0.1:1"]);

        Assert.Equal(1, exit);
        Assert.Contains("There is no user or alias 'nobody@example.org'.", text, StringComparison.Ordinal);
        Assert.Contains("Pins without effect were not looked for", text, StringComparison.Ordinal);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Long)]
    public async Task Without_consul_it_names_the_address_that_does_not_answer()
    {
        var (exit, text) = await RunAsync("alice@example.org", "--set", "Consul:Address=127.0.0.1:1");
        Assert.Equal(1, exit);
        Assert.Contains("No routes yet: ", text, StringComparison.Ordinal);
        Assert.Contains("127.0.0.1:1", text[..text.IndexOf('\n', StringComparison.Ordinal)], StringComparison.Ordinal);
        Assert.Contains("No answer within 15 s", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_list_of_domains_has_each_key_and_marks_one_that_names_no_store()
    {
        var prefix = $"list{Guid.NewGuid():n}";
        string[] list = ["domain", "list", "--set", $"Consul:Prefix={prefix}"];
        Assert.Equal((0, "No domain has a route of its own."), await RunCommandAsync("", list));

        await PutAsync($"{prefix}/domains/b.example", "\"store-2\"");
        await PutAsync($"{prefix}/domains/a.example", "two words");
        var (exit, json) = await RunCommandAsync("", [.. list, "--json"]);

        Assert.Equal(0, exit);
        var routes = JsonNode.Parse(json)!["domains"]!.AsArray().Select(route => ((string?)route!["domain"], (string?)route["store"]));
        Assert.Equal([("a.example", null), ("b.example", "store-2")], routes);
    }

    [Fact]
    public async Task Without_consul_the_list_of_domains_comes_from_the_configuration()
    {
        string[] settings = ["Mode=static", "Stores:0:Id=old", "Stores:0:Address=127.0.0.1", "Stores:0:Ports:imap=143", "Stores:0:Domains:0=example.org"];

        var listed = await RunCommandAsync("", ["domain", "list", .. settings.SelectMany(setting => new[] { "--set", $"Routing:{setting}" })]);

        Assert.Equal((0, "DOMAIN       STORE\nexample.org  old"), listed);
    }

    private Task PinAsync(string user, string store) => PutAsync($"mailproxy/users/{user}", store);

    private async Task PutAsync(string key, string value)
    {
        using var http = new HttpClient();
        using var put = await http.PutAsync(new Uri($"{_consul.Address}/v1/kv/{key}"), new StringContent(value));
        Assert.Equal("true", (await put.Content.ReadAsStringAsync()).Trim());
    }

    private Task<(int Exit, string Output)> RunAsync(string user, params string[] more) => RunCommandAsync(user, ["route", user, .. more]);

    private async Task<(int Exit, string Output)> RunCommandAsync(string user, string[] words)
    {
        _builder.WriteUsers([ClusterBuilder.User(user.EndsWith("@example.org", StringComparison.Ordinal) ? user : "alice@example.org", "store-1")]);
        var config = _builder.WriteJson("proxy.json", new Dictionary<string, object>
        {
            ["Node"] = new { Name = "route", HostName = "localhost" },
            ["Listeners"] = new[] { new { Protocol = "imap", Address = "127.0.0.1", Port = 0, Tls = "none" } },
            ["Directory"] = new { Provider = "file", File = new { Path = "users.json" } },
            ["Consul"] = new { Address = _consul.Endpoint.ToString() },
            ["Stores"] = new { Login = "password" },
        });
        var result = await InProcess.RunAsync([.. words, "--config", config]);
        return (result.Exit, result.Exit == 0 ? result.StandardOutput : result.Output);
    }
}
