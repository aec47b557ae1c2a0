using MailProxy.Dev.Agent;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Setup;

/// <summary>What the commands for setting up say about a host name without an address.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class UnknownHostTests : IDisposable
{
    private const string Host = "mial.invalid";

    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory, InlineData("tls=starttls"), InlineData("imap=143")]
    public async Task Adding_a_store_points_to_the_dns(string word)
    {
        await using var consul = await EmbeddedConsulAgent.StartAsync(
            new EmbeddedAgentOptions { Port = 0 }, NullLogger.Instance, TimeProvider.System, CancellationToken.None);
        var file = WriteProxy($$""" "Consul": { "Address": "{{consul.Address}}" } """);

        var output = await RunAsync(1, "stores", "add", "mail", Host, word, "--config", file);

        ConnectingTests.Says(output, $"the DNS gives no address for {Host}", "this machine's DNS", "Nothing was registered");
        Assert.DoesNotMatch("firewall|TLS|ports", output);
    }

    [Fact]
    public async Task A_check_points_to_the_dns()
    {
        var file = WriteProxy($$"""
            "Routing": { "Mode": "static", "Stores": [ { "Id": "mail", "Address": "{{Host}}", "Ports": { "imap": 143 } } ] },
            "Telemetry": { "Collector": "https://collector.invalid:4318" }
            """);

        var output = await RunAsync(1, "check", file, "--connect");

        Assert.Matches($"FAILED +store mail: .*the DNS gives no address for {Host}.*\n.*this machine's DNS", output);
        ConnectingTests.Says(output, "the DNS gives no address for collector.invalid");
    }

    [Fact]
    public async Task The_warning_of_init_names_the_dns()
    {
        var output = await RunAsync(
            0, "init", "--host-name=localhost", "--store=dovecot", $"--store-address={Host}", "--users=store",
            "--certificate=self-signed", "--listen=127.0.0.1", $"--folder={_folder.File("etc")}");

        Assert.Matches($"Warning: .*the DNS gives no address for {Host}", output);
    }

    private static async Task<string> RunAsync(int exitCode, params string[] arguments)
    {
        Assert.SkipUnless(await Namespaces.AreOwnAsync("--net"), "needs a network of its own, so that no DNS server is asked");
        await using var command = MailProxyProcess.Start(arguments);
        Assert.True(await command.ExitAsync() == exitCode, command.Output);
        return command.Output;
    }

    private string WriteProxy(string sections)
    {
        File.WriteAllText(_folder.File("users.json"), """{ "domains": ["example.org"], "users": [] }""");
        File.WriteAllText(_folder.File("proxy.json"), $$"""
            {
              "Node": { "Name": "proxy-1", "HostName": "localhost" },
              "Listeners": [ { "Protocol": "imap", "Port": 143, "Tls": "none" } ],
              "Directory": { "Provider": "file", "File": { "Path": "users.json" } },
              "Stores": { "Login": "password" },
              {{sections}}
            }
            """);
        return _folder.File("proxy.json");
    }
}
