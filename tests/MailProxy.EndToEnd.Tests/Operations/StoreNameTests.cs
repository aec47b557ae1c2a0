using System.Text.Json;
using MailProxy.Dev.Agent;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

/// <summary>A store's configuration was copied to another machine, including Node:Name.</summary>
[Trait(Tier.Name, Tier.Slow)]
public sealed class StoreNameTests
{
    [Fact]
    public async Task A_second_store_with_the_same_name_does_not_start()
    {
        using var folder = new TempDirectory();
        await File.WriteAllTextAsync(folder.File("master"), "master-secret\n");
        await using var agent = await EmbeddedConsulAgent.StartAsync(
            new EmbeddedAgentOptions { Port = HeldPort.Take() }, NullLogger<EmbeddedConsulAgent>.Instance, TimeProvider.System, CancellationToken.None);
        await using var first = MailProxyProcess.Start("store", "--config", await WriteAsync(folder, "first", agent.Address));
        await first.SeeAsync("Registered service store-1");

        var copy = await WriteAsync(folder, "copy", agent.Address);
        await using (var second = MailProxyProcess.Start("store", "--config", copy))
        {
            Assert.Equal(1, await second.ExitAsync());
            Assert.Contains("another process answers as store-1 at 127.0.0.1:", second.Output, StringComparison.Ordinal);
        }

        await first.KillAsync();
        await using var adoption = MailProxyProcess.Start("store", "adopt", "--config", copy);
        Assert.Equal(0, await adoption.ExitAsync());
        await using var third = MailProxyProcess.Start("store", "--config", copy);
        await third.SeeAsync("Registered service store-1");
    }

    private static async Task<string> WriteAsync(TempDirectory folder, string name, string consul)
    {
        var file = folder.File(name + ".json");
        await File.WriteAllTextAsync(file, JsonSerializer.Serialize(new
        {
            Node = new { Name = "store-1", HostName = "store-1.test", Address = "127.0.0.1" },
            Store = new { Data = folder.File(name) },
            Listeners = new[] { new { Protocol = "imap", Address = "127.0.0.1", Port = 0, Tls = "none" } },
            Access = new { MasterUser = "proxy", MasterPasswordFile = folder.File("master"), AllowClearText = true },
            Consul = new { Address = consul },
        }));
        return file;
    }
}
