using System.Text.Json.Nodes;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

/// <summary><c>mailproxy sessions</c>, <c>proxies</c> and <c>stores</c> against a running cluster.</summary>
[Collection(nameof(DevClusterCollection))]
[Trait(Tier.Name, Tier.Slow)]
public sealed class OperatorCommandTests(DevClusterFixture cluster)
{
    [Fact]
    public async Task A_session_is_listed_with_store_and_reason_and_kicked_with_a_goodbye()
    {
        var user = cluster.TakeUser("store-1");
        using var client = await MailClients.ImapAsync(cluster, user);
        await client.Inbox!.OpenAsync(MailKit.FolderAccess.ReadOnly);
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        var idle = client.IdleAsync(patience.Token);
        await using (var list = Run("sessions", user, "--json"))
        {
            Assert.Equal(0, await list.ExitAsync());
            var session = Assert.Single(list.Json["sessions"]!.AsArray())!;
            Assert.Equal(
                ("proxy-1", "imaps", "Splicing", user, "store-1", "home in the directory"),
                (Text(session, "node"), Text(session, "protocol"), Text(session, "phase"), Text(session, "user"), Text(session, "store"),
                    Text(session, "why")));
            Assert.StartsWith("Tls1", Text(session, "tls"), StringComparison.Ordinal);
            Assert.True((long)session["bytesOut"]! > 0);
        }

        await using (var stores = Run("stores"))
        {
            Assert.Equal(0, await stores.ExitAsync());

            // Stores of other tests may widen the columns.
            Assert.Matches(@"(?m)^store-1 +127\.0\.0\.1 +imaps:", stores.Output);
        }

        await using (var kick = Run("sessions", "kick", user.ToUpperInvariant()))
        {
            Assert.Equal(0, await kick.ExitAsync());
            Assert.Contains($"1 session of {user} told to end.", kick.Output, StringComparison.Ordinal);
        }

        await Assert.ThrowsAnyAsync<Exception>(() => idle.WaitAsync(patience.Token));
        Assert.False(patience.IsCancellationRequested);
        await cluster.Process.SeeAsync("ended while Splicing: ended by an operator.");
        using var again = await MailClients.ImapAsync(cluster, user);
        Assert.True(again.IsAuthenticated);
    }

    [Fact]
    public async Task A_proxy_that_does_not_answer_is_listed_with_the_reason_and_makes_the_exit_code_1()
    {
        var key = new Uri($"http://127.0.0.1:{cluster.Port(7500)}/v1/kv/mailproxy/proxies/proxy-dead");
        using var http = new HttpClient();
        using var session = await http.PutAsync(new Uri(key, "/v1/session/create"), new StringContent("""{ "Behavior": "delete" }"""));
        var id = Text(JsonNode.Parse(await session.Content.ReadAsStringAsync())!, "ID");
        using var put =
            await http.PutAsync(
                new Uri($"{key}?acquire={id}"),
                new StringContent("""{ "version": "9", "started": "2026-01-01T00:00:00Z", "applied": 3, "admin": "http://127.0.0.1:1/" }"""));
        try
        {
            foreach (var command in new[] { "proxies", "sessions", "stores" })
            {
                await using var run = Run(command);
                Assert.Equal(1, await run.ExitAsync());
                Assert.Contains("proxy-dead does not answer, so this list is incomplete: 127.0.0.1:1", run.Output, StringComparison.Ordinal);
            }

            await using var list = Run("proxies", "--json");
            Assert.Equal(1, await list.ExitAsync());
            var rows = list.Json.AsArray();
            Assert.Equal(["proxy-1", "proxy-dead"], rows.Select(row => Text(row!["listed"]!, "node")));
            Assert.Equal("serving", Text(rows[0]!["node"]!, "state"));
        }
        finally
        {
            using var gone = await http.PutAsync(new Uri(key, $"/v1/session/destroy/{id}"), null);
        }
    }

    [Fact]
    public async Task Unblock_lets_a_user_in_again_on_all_nodes()
    {
        await using (var unblock = Run("user", "unblock", "nobody@example.org", "--client", "192.0.2.7", "--json"))
        {
            Assert.Equal(0, await unblock.ExitAsync());
            var told = unblock.Json;
            Assert.Equal((0, "proxy-1"), ((int)told["forgotten"]!, Text(told["nodes"]![0]!, "node")));
        }

        await using var nobody = Run("user", "unblock");
        Assert.NotEqual(0, await nobody.ExitAsync());
        Assert.Contains("Name a user, an address by --client, or both.", nobody.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_store_is_set_offline_and_online_again()
    {
        var user = cluster.TakeUser("store-2");
        await using (var offline = Run("stores", "offline", "store-2"))
        {
            Assert.Equal(0, await offline.ExitAsync());
        }

        try
        {
            await using var list = Run("stores", "--json");
            Assert.Equal(0, await list.ExitAsync());
            var store = list.Json["stores"]!.AsArray().Single(entry => Text(entry!, "id") == "store-2")!;
            Assert.Equal(("online", "offline"), (Text(store, "health"), Text(store, "operator")));

            // The proxy learns of the change a moment after the command has ended.
            await Assert.ThrowsAnyAsync<Exception>(async () =>
            {
                for (var attempt = 0; attempt < 300; attempt++)
                {
                    (await MailClients.ImapAsync(cluster, user)).Dispose();
                    await Pace.PauseAsync(100);
                }
            });
        }
        finally
        {
            await using var online = Run("stores", "online", "store-2");
            Assert.Equal(0, await online.ExitAsync());
        }

        using var client = await LogInAsync(user);
        Assert.True(client.IsAuthenticated);
    }

    [Theory]
    [InlineData(1, "Consul has no store 'nix'. It has: store-1, store-2", "stores", "offline", "nix")]
    [InlineData(1, "There is no running proxy 'nix'", "proxies", "drain", "nix")]
    [InlineData(1, "There is no running proxy 'nix'", "sessions", "--node", "nix")]
    [InlineData(1, "has no session", "sessions", "kick", "--id", "0000000000000")]
    [InlineData(0, "nobody@example.org has no session", "sessions", "kick", "nobody@example.org")]
    [InlineData(2, "Name either a user, or a session", "sessions", "kick")]
    [InlineData(2, "--limit takes", "sessions", "--limit", "0")]
    [InlineData(2, "--deadline takes", "proxies", "drain", "proxy-1", "--deadline", "0")]
    [InlineData(1, "Admin:TokenFile: there is no file", "proxies", "--set", "Admin:TokenFile=/nowhere/token")]
    [InlineData(1, "Admin:Certificate: 0.0.0.0 is not loopback", "proxies", "--set", "Admin:Address=0.0.0.0")]
    [InlineData(1, "Admin:TokenFile: name a file with a token", "proxies", "--set", "Admin:TokenFile=")]
    public async Task What_cannot_be_done_is_told(int exit, string told, params string[] arguments)
    {
        await using var run = Run(arguments);
        Assert.Equal(exit, await run.ExitAsync());
        Assert.Contains(told, run.Output, StringComparison.Ordinal);
    }

    private static string? Text(JsonNode node, string name) => (string?)node[name];

    // Each proxy applies the change a moment later.
    private async Task<MailKit.Net.Imap.ImapClient> LogInAsync(string user)
    {
        MailKit.Net.Imap.ImapClient? client = null;
        await Eventually.TrueAsync(
            async () =>
            {
                try
                {
                    client = await MailClients.ImapAsync(cluster, user);
                    return true;
                }
                catch (MailKit.Security.AuthenticationException)
                {
                    return false;
                }
            },
            everyMilliseconds: 100,
            within: TimeSpan.FromSeconds(30));
        return client!;
    }

    private MailProxyProcess Run(params string[] arguments) => MailProxyProcess.Start([.. arguments, "--config", Path.Combine(cluster.Data, "proxy.json")]);
}
