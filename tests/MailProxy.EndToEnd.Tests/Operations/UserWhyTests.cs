using System.Net;
using System.Text.Json;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Routing.Health;
using MailProxy.Testing;
using MailProxy.Transport.Portable;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

/// <summary><c>mailproxy user why</c> with one proxy and without Consul. For users whose logins wait for a move, see <see cref="ConsulAwayTests"/>.</summary>
[Trait(Tier.Name, Tier.Slow)]
public sealed class UserWhyTests : IAsyncLifetime
{
    private readonly TempDirectory _folder = new();
    private readonly GreetingStore _store = new() { Answers = true };
    private readonly CertifiedStore _foreign = new(new TestAuthority().Server());
    private readonly int _port = HeldPort.Take();
    private MailProxyProcess _proxy = null!;

    private string Config => _folder.File("proxy.json");

    public async ValueTask InitializeAsync()
    {
        static object User(string name, string home = "store-1", bool disabled = false) =>
            new { name, password = "{PLAIN}secret", home, disabled, aliases = new[] { $"{name}@example.net" } };
        await File.WriteAllTextAsync(_folder.File("token"), "a-token-of-some-length\n");
        await File.WriteAllTextAsync(_folder.File("ca.pem"), new TestAuthority().Authorities.ExportCertificatePems());
        await File.WriteAllTextAsync(_folder.File("users.json"), JsonSerializer.Serialize(new
        {
            domains = new[] { "example.org", "example.net" },
            users = new[] { User("alice"), User("bob"), User("carol", disabled: true), User("dave", "store-2"), User("erin", "store-3"), User("frank") },
            aliases = new Dictionary<string, string[]> { ["info@example.org"] = ["alice@example.org"] },
        }));
        await File.WriteAllTextAsync(Config, JsonSerializer.Serialize(new Dictionary<string, object>
        {
            ["Node"] = new { Name = "small", HostName = "mail.example.org" },
            ["Listeners"] = new[] { new { Protocol = "imap", Address = "127.0.0.1", Port = _port, Tls = "none" } },
            ["Authentication"] = new { ClearText = "loopback", MasterSeparator = "*" },
            ["Directory"] = new
            {
                Provider = "file",
                File = new { Path = _folder.File("users.json"), DefaultDomain = "example.org" },
                Guard = new { Free = 2, LongestWait = "00:00:02" }
            },
            ["Routing"] = new
            {
                Mode = "static",
                Stores = new object[]
                {
                    new { Id = "store-1", Address = "127.0.0.1", Ports = new { imap = _store.Port }, Tls = "none" },
                    new { Id = "store-2", Address = "127.0.0.1", Ports = new { imap = HeldPort.Take() }, Tls = "none" },
                    new { Id = "store-3", Address = "127.0.0.1", Ports = new { imaps = _foreign.Port }, Tls = "implicit" },
                },
            },
            ["Stores"] = new { Login = "password", Tls = new { Authorities = _folder.File("ca.pem") }, Health = new { ProbeTimeout = "00:02:00" } },
            ["Limits"] = new { FailureDelay = "00:00:00", LoginAttempts = 100, StoreConnect = "00:00:25" },
            ["Admin"] = new { Port = HeldPort.Take(), TokenFile = _folder.File("token") },
        }));
        _proxy = MailProxyProcess.Start("proxy", "--config", Config);
        await _proxy.SeeAsync("serves imap");
    }

    public async ValueTask DisposeAsync()
    {
        await _proxy.DisposeAsync();
        await _store.DisposeAsync();
        await _foreign.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task The_first_line_names_the_cause()
    {
        await using var client = await ConnectAsync();
        await client.SendLineAsync("i ID (\"name\" \"Thunderbird\" \"version\" \"128.5\")");
        await client.ExpectUntilAsync("i OK *");
        await RefusedAsync(client, "alice@example.org wrong");
        var (exit, said) = await WhyAsync("ALICE");
        Assert.Equal(1, exit);
        Assert.Matches(@"^Wrong password: the last refused login was \d+ s ago by imap from 127\.0\.0\.1:\d+ \(Thunderbird 128\.5\)\.\n", said);
        Assert.Contains("account    alice@example.org: active\n", said, StringComparison.Ordinal);
        Assert.Contains($"store      127.0.0.1:{_store.Port} from small: answers\n", said, StringComparison.Ordinal);

        await using (var later = await ConnectAsync())
        {
            await later.SendLineAsync("a LOGIN alice secret");
            await later.ExpectUntilAsync("a OK *");
        }

        (exit, said) = await WhyAsync("alice");
        Assert.Equal(0, exit);
        Assert.Matches(@"^Nothing keeps alice@example\.org from logging in: the last login was \d+ s ago, after the last refused one\.\n", said);

        Assert.StartsWith(
            "The account carol@example.org is disabled in the directory (marked as disabled in the file", (await WhyAsync("carol")).Said,
            StringComparison.Ordinal);
        Assert.Matches(@"^The store of dave@example\.org, store-2 at 127\.0\.0\.1:\d+, does not answer small: .*refused", (await WhyAsync("dave")).Said);
        Assert.Matches(
            @"^The certificate of the store of erin@example\.org, store-3 at 127\.0\.0\.1:\d+, is refused by small: ", (await WhyAsync("erin")).Said);

        await GuessAsync(client, "bob");
        Assert.Matches(
            @"^Too many wrong passwords: Thunderbird 128\.5 at 127\.0\.0\.1 sends a wrong one, .* so small (refuses|delays) all logins .*: mailproxy user unblock bob@example\.org --config /.*\n",
            (await WhyAsync("bob@example.org")).Said);

        var (well, nothing) = await WhyAsync("frank");
        Assert.Equal(0, well);
        Assert.StartsWith("Nothing keeps frank@example.org from logging in", nothing, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_wrong_passwords_of_a_master_are_found_by_the_masters_name()
    {
        await using var client = await ConnectAsync();
        await RefusedAsync(client, "alice@example.org*bob wrong");
        foreach (var name in new[] { "bob@example.org", "bob", "alice*bob" })
        {
            var (exit, said) = await WhyAsync(name);
            Assert.Equal(1, exit);
            Assert.StartsWith("Wrong password: the last refused login was ", said, StringComparison.Ordinal);
            Assert.Contains("account    bob@example.org: active\n", said, StringComparison.Ordinal);
        }

        Assert.Equal(0, (await WhyAsync("alice")).Exit);
    }

    [Fact]
    public async Task Names_are_treated_as_in_a_login()
    {
        Assert.StartsWith("The directory has no user ghost@example.org", (await WhyAsync("Ghost@example.org")).Said, StringComparison.Ordinal);
        Assert.StartsWith("The domain of x@elsewhere.example is not served here", (await WhyAsync("x@elsewhere.example")).Said, StringComparison.Ordinal);
        Assert.StartsWith(
            "info@example.org is an alias, which cannot be used to log in. Its mail goes to alice@example.org.", (await WhyAsync("info@example.org")).Said,
            StringComparison.Ordinal);
        Assert.StartsWith(
            "'frank ' has a blank at its end, so logins with it are refused. The rest is about frank@example.org.", (await WhyAsync("frank ")).Said,
            StringComparison.Ordinal);
        await using var client = await ConnectAsync();
        await RefusedAsync(client, "\"frank@example.org \" secret");
        Assert.StartsWith(
            "The mail client sends the name with a blank at its end, 'frank@example.org '", (await WhyAsync("frank")).Said, StringComparison.Ordinal);

        await using var json = MailProxyProcess.Start("user", "why", "carol", "--json", "--config", Config);
        Assert.Equal(1, await json.ExitAsync());
        var told = json.Json;
        Assert.Equal(
            ("disabled", "carol@example.org", "store-1"), ((string?)told["cause"], (string?)told["user"], (string?)told["nodes"]![0]!["route"]!["store"]));
        Assert.DoesNotContain("secret", json.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Other_commands_show_disabled_users_and_accept_any_spelling()
    {
        await using (var route = MailProxyProcess.Start("route", "carol@example.org", "--config", Config))
        {
            Assert.Equal(1, await route.ExitAsync());
            Assert.StartsWith("carol@example.org by imap: store-1. logins are refused: the account is disabled", route.StandardOutput, StringComparison.Ordinal);
        }

        await using (var test =
            MailProxyProcess.StartWithin(["sh", "-c", "echo wrong | \"$0\" \"$@\""], "user", "test", "carol@example.org", "--config", Config))
        {
            Assert.Equal(1, await test.ExitAsync());
            Assert.Contains("verdict: WrongPassword", test.Output, StringComparison.Ordinal);
            Assert.Contains("the account is disabled, so the right password would be refused as well", test.Output, StringComparison.Ordinal);
        }

        await using (var stores = MailProxyProcess.Start("stores", "--config", Config))
        {
            Assert.Equal(0, await stores.ExitAsync());
            Assert.Matches(@"(?m)^store-3 +127\.0\.0\.1 +imaps:", stores.Output);
        }

        await using var client = await ConnectAsync();
        await client.SendLineAsync("a LOGIN alice secret");
        await client.ExpectUntilAsync("a OK *");
        foreach (var name in new[] { "alice", "Alice@Example.net", "alice@example.org" })
        {
            await using var sessions = MailProxyProcess.Start("sessions", name, "--config", Config);
            Assert.Equal(0, await sessions.ExitAsync());
            Assert.Contains("1 sessions.", sessions.Output, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Stores_and_route_show_that_the_proxy_refuses_a_certificate()
    {
        await using var client = await ConnectAsync();
        for (var login = 0; login < new StoreHealthOptions().Failures; login++)
        {
            await RefusedAsync(client, "erin secret");
        }

        foreach (var command in new[] { new[] { "stores" }, ["route", "erin@example.org"] })
        {
            await using var process = MailProxyProcess.Start([.. command, "--config", Config]);
            Assert.Equal(0, await process.ExitAsync());
            Assert.Matches($@"store-3.*online(.|\n)*small cannot use imaps at 127\.0\.0\.1:{_foreign.Port}: .*certificate", process.Output);
        }
    }

    private static async Task RefusedAsync(DialogueClient client, string login)
    {
        await client.SendLineAsync($"a LOGIN {login}");
        await client.ExpectUntilAsync("a NO *");
    }

    private async Task<DialogueClient> ConnectAsync()
    {
        var client = new DialogueClient(await new PortableTransport().ConnectAsync(new IPEndPoint(IPAddress.Loopback, _port)));
        await client.ExpectAsync("\\* OK *");
        return client;
    }

    // Sends wrong passwords until the proxy throttles the logins.
    private static async Task GuessAsync(DialogueClient client, string user)
    {
        for (var number = 0; ; number++)
        {
            await client.SendLineAsync($"a LOGIN {user} guess{number}");
            if ((await client.ExpectUntilAsync("a NO *"))[^1].StartsWith("a NO [LIMIT]", StringComparison.Ordinal))
            {
                return;
            }
        }
    }

    private async Task<(int Exit, string Said)> WhyAsync(string user)
    {
        var why = await InProcess.RunAsync("user", "why", user, "--config", Config);
        return (why.Exit, why.Output);
    }
}
