using System.Net.Http.Json;
using System.Text.Json.Nodes;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.EndToEnd.Tests.Shipped;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Http;

/// <summary>
/// Debian's Cyrus behind the proxy, configured as docs/http.md says. A JMAP program finds it by the domain of the mail address (RFC 8620 2.2).
/// </summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class JmapTests : IDisposable
{
    private const string Mail = "urn:ietf:params:jmap:mail";

    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Mail_is_found_by_the_domain_and_stays_while_the_user_moves()
    {
        ForeignProgram.Require(PageCyrus.Program, PageCyrus.WebProgram, "saslpasswd2", "swaks");
        Assert.SkipUnless(await Namespaces.CanMountAsync(), "the page writes below /etc: that takes root, and mounts of one's own");
        var (lmtp, web) = (HeldPort.Take(), new[] { HeldPort.Take(), HeldPort.Take() });
        await using var cyrus = await PageCyrus.StartWebAsync(_folder.Path, lmtp, web, WebProxy.User, "secret");
        (await ForeignProgram.RunAsync(
            "swaks", ["--protocol", "LMTP", "--server", $"127.0.0.1:{lmtp}", "--from", "me@example.net", "--to", WebProxy.User, "--header", "Subject: hello"]))
            .Expect(0);

        await using var proxy = await WebProxy.StartAsync(_folder, "password", web);
        using var client = proxy.Connect();
        var session = await SessionAsync(client);
        var mail = (await CallAsync(client, session, "Email/query", new JsonObject()))["ids"]!.AsArray();
        var id = Assert.Single(mail)!.GetValue<string>();
        await CallAsync(client, session, "Email/set", new JsonObject { ["update"] = new JsonObject { [id] = new JsonObject { ["keywords/$seen"] = true } } });

        await proxy.MoveAsync("store-2", client);
        var email = (await CallAsync(
            client, session, "Email/get", new JsonObject { ["ids"] = new JsonArray(id), ["properties"] = new JsonArray("subject", "keywords") }))["list"]![0]!;
        Assert.Equal(("hello", true), (email["subject"]!.GetValue<string>(), email["keywords"]!["$seen"]!.GetValue<bool>()));
    }

    private static async Task<JsonNode> SessionAsync(HttpClient client)
    {
        using var answer = await client.GetAsync(new Uri($"https://{WebProxy.User.Split('@')[1]}/.well-known/jmap"));
        var text = await answer.Content.ReadAsStringAsync();
        Assert.True(answer.IsSuccessStatusCode, $"{(int)answer.StatusCode} {answer.Headers.Location} {text}");
        var session = JsonNode.Parse(text)!;

        // The URLs in the JMAP session may be relative to the session's URL (RFC 8620 2).
        session["apiUrl"] = new Uri(answer.RequestMessage!.RequestUri!, session["apiUrl"]!.GetValue<string>()).ToString();
        return session;
    }

    private static async Task<JsonNode> CallAsync(HttpClient client, JsonNode session, string method, JsonObject arguments)
    {
        arguments["accountId"] = session["primaryAccounts"]![Mail]!.GetValue<string>();
        var request = new JsonObject
        {
            ["using"] = new JsonArray("urn:ietf:params:jmap:core", Mail),
            ["methodCalls"] = new JsonArray(new JsonArray(method, arguments, "0")),
        };
        using var answer = await client.PostAsJsonAsync(new Uri(session["apiUrl"]!.GetValue<string>()), request);
        var text = await answer.Content.ReadAsStringAsync();
        Assert.True(answer.IsSuccessStatusCode, text);
        var result = JsonNode.Parse(text)!["methodResponses"]![0]!;
        Assert.True(result[0]!.GetValue<string>() == method, text);
        return result[1]!;
    }
}
