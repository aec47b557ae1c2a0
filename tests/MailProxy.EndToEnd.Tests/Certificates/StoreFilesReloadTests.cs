using System.Text.Json.Nodes;
using MailProxy.EndToEnd.Tests.Nginx;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Certificates;

/// <summary>Changes the certificates and settings that a running proxy needs to reach its stores.</summary>
[Collection(nameof(DevClusterCollection))]
[Trait(Tier.Name, Tier.Servers)]
public sealed class StoreFilesReloadTests(DevClusterFixture cluster) : IDisposable
{
    private readonly OpenSslFolder _files = new();

    public void Dispose() => _files.Dispose();

    [Fact]
    public async Task A_new_ca_and_a_new_client_certificate_are_used_without_a_restart()
    {
        var real = JsonNode.Parse(await File.ReadAllTextAsync(Path.Combine(cluster.Data, "proxy.json"), TestContext.Current.CancellationToken))!["Stores"]!["Tls"]!;
        await _files.RunAsync($"issue wrong ec proxy; cp wrong.crt trusted.crt; cp {real["ClientCertificate"]} own.crt; cp {real["ClientKey"]} own.key");
        await using var proxy = await SecondProxy.StartAsync(
            cluster, _files.Folder, "reloads-store-files", "Stores:Tls:Authorities=trusted.crt", "Stores:Tls:ClientCertificate=own.crt", "Stores:Tls:ClientKey=own.key");
        var user = cluster.TakeUser();
        Assert.StartsWith("a NO [UNAVAILABLE]", await LogInAsync(proxy.Port, user), StringComparison.Ordinal);

        await _files.RunAsync($"cp {real["Authorities"]} trusted.crt");
        proxy.Process.HangUp();
        await proxy.Process.SeeAsync("own.key were reloaded");
        await using var session = await proxy.LogInAsync(user);

        // The proxy does not load a new certificate while the key is still the old one. Once the key is replaced too, the proxy loads both. Logins then fail,
        // because the store does not trust the new certificate.
        await _files.RunAsync("cp wrong.crt own.crt");
        proxy.Process.HangUp();
        await proxy.Process.SeeAsync("TLS files were not reloaded");
        Assert.StartsWith("a OK", await LogInAsync(proxy.Port, user), StringComparison.Ordinal);
        await _files.RunAsync("cp wrong.key own.key");
        proxy.Process.HangUp();
        await proxy.Process.SeeTwiceAsync("own.key were reloaded");
        Assert.StartsWith("a NO [UNAVAILABLE]", await LogInAsync(proxy.Port, user), StringComparison.Ordinal);
        await session.SendLineAsync("c NOOP");
        await session.ExpectUntilAsync("c OK *");
    }

    [Fact]
    public async Task A_static_store_gets_another_address_without_a_restart_and_its_sessions_go_on()
    {
        await using var first = new GreetingStore { Answers = true };
        await using var second = new GreetingStore { Answers = true };
        await using var proxy = await SmallProxy.StartAsync(await SmallProxy.ConfigureAsync(_files.Folder, "auto", first.Port));
        await using var session = await MailTalk.ConnectAsync(proxy.Port);
        Assert.StartsWith("a OK", await session.SayAsync("a LOGIN alice@example.org secret"), StringComparison.Ordinal);

        await _files.RunAsync($"sed -i s/{first.Port}/{second.Port}/ proxy.json");
        await proxy.Process.SeeAsync("Routing:Stores changed");
        Assert.StartsWith("b OK", await session.SayAsync("b NOOP"), StringComparison.Ordinal);
        first.Answers = false;
        Assert.StartsWith("a OK", await LogInAsync(proxy.Port, "bob@example.org"), StringComparison.Ordinal);

        // A store with a changed id counts as a different store, so the session ends.
        await _files.RunAsync("sed -i s/store-1/store-2/ proxy.json");
        Assert.StartsWith("* BYE", await session.ReadAsync(), StringComparison.Ordinal);
    }

    private static async Task<string> LogInAsync(int port, string user)
    {
        await using var talk = await MailTalk.ConnectAsync(port);
        return await talk.SayAsync($"a LOGIN {user} secret", "a ");
    }
}
