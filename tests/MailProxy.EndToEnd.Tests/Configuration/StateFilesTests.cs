using MailProxy.Configuration;
using MailProxy.EndToEnd.Tests.Night;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Nodes.Configuration;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Configuration;

public sealed class StateFilesTests
{
    private const string Alice = "alice@example.org";

    [Theory]
    [InlineData("", "routing-small.json")]
    [InlineData("Routing:LastGood:File=own.json", "own.json")]
    [InlineData("Routing:LastGood:File=", null)]
    public void Default_files_lie_beside_the_configuration_and_have_the_nodes_name(string setting, string? routes)
    {
        using var folder = new TempDirectory();
        File.WriteAllText(folder.File("proxy.json"), """
            {
              "Node": { "Name": "small", "HostName": "mail.example.org" },
              "Listeners": [ { "Protocol": "imap", "Port": 143, "Tls": "none" } ],
              "Directory": { "Provider": "store" },
              "Stores": { "Login": "password" }
            }
            """);
        var config = ConfigurationLoader.Load<ProxyConfig>(folder.File("proxy.json"), setting.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        Assert.Equal(folder.File("locks-small"), config.Routing.LockFile);
        Assert.Equal(routes is null ? "" : folder.File(routes), config.Routing.LastGood.File);
    }

    [Fact]
    public async Task A_service_keeps_its_locks_in_its_state_directory()
    {
        using var folder = new TempDirectory();
        var file = await SmallProxy.ConfigureAsync(folder, "auto", 1);
        System.IO.Directory.CreateDirectory(folder.File("state"));
        await File.WriteAllTextAsync(folder.File("state", "locks-small"), $"{Alice}\tstolen\n", TestContext.Current.CancellationToken);
        await using var proxy = await SmallProxy.StartAsync(file, "env", $"STATE_DIRECTORY={folder.File("state")}:/nowhere");
        using var client = await Moves.PlainClient.ConnectAsync(proxy.Port);
        await client.SayAsync($"a LOGIN {Alice} secret\r\n");
        await proxy.Process.SeeAsync("locked: stolen");
    }

    [Fact]
    [Trait(Tier.Name, Tier.Walk)]
    public async Task A_lock_survives_a_restart_or_its_command_fails()
    {
        await using var proxy = await WatchedProxy.StartAsync();
        var obstacle = System.IO.Directory.CreateDirectory(proxy.Folder.File("locks-relaying"));
        Assert.Contains("a restart would undo it", await proxy.RunAsync(1, "user", "lock", Alice), StringComparison.Ordinal);
        Assert.StartsWith("a NO", await proxy.LogInAsync(Alice), StringComparison.Ordinal);

        obstacle.Delete();
        await proxy.RunAsync(0, "user", "lock", Alice);
        await proxy.Node.RestartProxyAsync();
        Assert.StartsWith("a NO", await proxy.LogInAsync(Alice), StringComparison.Ordinal);
        Assert.StartsWith("a OK", await proxy.LogInAsync("carol@example.org"), StringComparison.Ordinal);
    }
}
