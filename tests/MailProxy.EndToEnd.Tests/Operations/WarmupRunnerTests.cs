using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.RegularExpressions;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using MailProxy.Transport.Linux;
using MailProxy.Transport.Portable;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

/// <summary>The warm-up before a proxy listens.</summary>
[Trait(Tier.Name, Tier.Slow)]
public sealed partial class WarmupRunnerTests
{
    // The number of sessions in one round. There are 6 scenarios without TLS, and each of 4 clients runs each scenario 12 times. It takes several rounds until
    // the JIT compiles nothing new.
    private const int OneRound = 4 * 12 * 6;

    [Theory]
    [InlineData("linux")]
    [InlineData("portable")]
    public async Task A_proxy_warms_up_every_protocol_before_it_listens(string transport)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "/proc is Linux's");
        Assert.SkipUnless(transport != "linux" || LinuxSupport.Problem is null, LinuxSupport.Problem ?? "");
        using var folder = new TempDirectory();
        var configuration = await SmallProxy.ConfigureAsync(folder, transport, storePort: 143);
        await using var proxy = await SmallProxy.StartWithWarmupAsync(configuration, "00:05:00");
        var told = Told().Match(await proxy.Process.SeeAsync("Warmed up with "));
        Assert.True(told.Success && int.Parse(told.Groups[1].Value, CultureInfo.InvariantCulture) >= 3 * OneRound, told.Value);
        Assert.True(
            proxy.Process.Output.IndexOf("Warmed up with ", StringComparison.Ordinal) < proxy.Process.Output.IndexOf("serves imap", StringComparison.Ordinal));
        Assert.Equal([proxy.Port], await ListeningSockets.OfAsync(proxy.Process.Id));
        await using var client = new DialogueClient(await new PortableTransport().ConnectAsync(new IPEndPoint(IPAddress.Loopback, proxy.Port)));
        await client.ExpectAsync("* OK *");
    }

    [Fact]
    public async Task A_port_in_use_is_reported_before_the_warm_up()
    {
        using var folder = new TempDirectory();
        var configuration = await SmallProxy.ConfigureAsync(folder, "auto", storePort: 143);
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();
        await using var proxy =
            MailProxyProcess.Start(
                "proxy", "--config", configuration, "--set", "Rehearsal=00:05:00", "--set", $"Listeners:0:Port={((IPEndPoint)taken.LocalEndpoint).Port}");
        Assert.Equal(1, await proxy.ExitAsync());
        Assert.Contains($"Cannot listen on {taken.LocalEndpoint}: another program uses this port", proxy.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("Warming up", proxy.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_limit_ends_it_and_the_proxy_serves()
    {
        using var folder = new TempDirectory();
        var configuration = await SmallProxy.ConfigureAsync(folder, "auto", storePort: 143);
        await using var proxy = await SmallProxy.StartWithWarmupAsync(configuration, "00:00:00.050");
        await proxy.Process.SeeAsync("Warming up for at most 0.05 s, then listening");
        await proxy.Process.SeeAsync("ended at its limit of");
        await using var client = new DialogueClient(await new PortableTransport().ConnectAsync(new IPEndPoint(IPAddress.Loopback, proxy.Port)));
        await client.ExpectAsync("* OK *");
    }

    [Fact]
    public async Task A_store_serves_at_once()
    {
        using var folder = new TempDirectory();
        await File.WriteAllTextAsync(folder.File("store.json"), JsonSerializer.Serialize(new
        {
            Node = new { Name = "store-1", HostName = "store-1.test" },
            Store = new { Data = folder.File("data") },
            Listeners = new[] { new { Protocol = "lmtp", Address = "127.0.0.1", Port = 0, Tls = "none" } },
            Access = new { AllowClearText = true },
            Consul = new { Address = "http://127.0.0.1:1" },
        }));
        await using var store = MailProxyProcess.Start("store", "--config", folder.File("store.json"));
        var port = int.Parse(LmtpPort().Match(await store.SeeAsync("Store store-1 serves")).Groups[1].Value, CultureInfo.InvariantCulture);
        await using var client = new DialogueClient(await new PortableTransport().ConnectAsync(new IPEndPoint(IPAddress.Loopback, port)));
        await client.ExpectAsync("220 *");
    }

    [GeneratedRegex("Lmtp ([0-9]+)")]
    private static partial Regex LmtpPort();

    [GeneratedRegex("Warmed up with ([0-9]+) sessions in")]
    private static partial Regex Told();
}
