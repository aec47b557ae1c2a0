using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

/// <summary>Drains a proxy, puts it back into service, and stops it.</summary>
[Collection(nameof(DevClusterCollection))]
[Trait(Tier.Name, Tier.Slow)]
public sealed class DrainTests(DevClusterFixture cluster)
{
    private const string Farewell = "\\* BYE [UNAVAILABLE] This server is shutting down, please connect again.";

    [Fact]
    public async Task A_drained_proxy_ends_its_sessions_and_serves_again_at_the_same_port()
    {
        using var folder = new TempDirectory();
        await using var proxy = await SecondProxy.StartAsync(cluster, folder, "proxy-drained");
        await using var client = await proxy.LogInAsync(cluster.TakeUser());
        await using (var drain = Run("proxies", "drain", "proxy-drained", "--deadline", "7"))
        {
            Assert.True(await drain.ExitAsync() == 0, drain.Output);
            Assert.Contains("proxy-drained drained: 0 sessions", drain.Output, StringComparison.Ordinal);
        }

        await client.ExpectAsync(Farewell);
        await client.ExpectEndAsync();
        await Assert.ThrowsAnyAsync<SocketException>(() => ConnectAsync(proxy.Port));
        await using (var list = Run("proxies"))
        {
            Assert.True(await list.ExitAsync() == 0, list.Output);
            Assert.Contains("drain: this node is draining", list.Output, StringComparison.Ordinal);
        }

        await using (var undrain = Run("proxies", "undrain", "proxy-drained"))
        {
            Assert.True(await undrain.ExitAsync() == 0, undrain.Output);
            Assert.Contains("proxy-drained serving, ready.", undrain.Output, StringComparison.Ordinal);
        }

        await using var again = await proxy.LogInAsync(cluster.TakeUser());
    }

    [Fact]
    public async Task A_cancelled_drain_keeps_the_sessions_that_were_not_told_to_end()
    {
        using var folder = new TempDirectory();
        await using var proxy = await SecondProxy.StartAsync(cluster, folder, "proxy-back");
        await using var client = await proxy.LogInAsync(cluster.TakeUser());
        await using (var drain = Run("proxies", "drain", "proxy-back", "--deadline", "3600", "--detach"))
        {
            Assert.True(await drain.ExitAsync() == 0, drain.Output);
        }

        await using (var undrain = Run("proxies", "undrain", "proxy-back"))
        {
            Assert.True(await undrain.ExitAsync() == 0, undrain.Output);
        }

        await client.SendLineAsync("c NOOP");
        await client.ExpectUntilAsync("c OK *");
        await using var again = await proxy.LogInAsync(cluster.TakeUser());
    }

    [Fact]
    public async Task A_stopping_node_ends_its_sessions_evenly_until_the_deadline()
    {
        using var folder = new TempDirectory();
        await using var proxy = await SecondProxy.StartAsync(cluster, folder, "proxy-paced", "Drain:Deadline=00:00:13", "Drain:LeastRate=0");
        var user = cluster.TakeUser();
        var clients = new List<DialogueClient>();
        for (var i = 0; i < 8; i++)
        {
            clients.Add(await proxy.LogInAsync(user));
        }

        var watch = Stopwatch.StartNew();
        proxy.Process.Interrupt();
        var heard = await Task.WhenAll(clients.Select(async client =>
        {
            await client.ExpectAsync(Farewell);
            return watch.Elapsed;
        }));
        Assert.Equal(0, await proxy.Process.ExitAsync());

        // Eight sessions in eight seconds: about one each second. The test only requires that they don't all end in the same second.
        Assert.True(heard.Max() - heard.Min() > TimeSpan.FromSeconds(1.5), string.Join(", ", heard.Order()));
        Assert.Contains("Drained: 8 sessions were ended", proxy.Process.Output, StringComparison.Ordinal);
        await Task.WhenAll(clients.Select(client => client.DisposeAsync().AsTask()));
    }

    [Fact]
    public async Task A_second_interrupt_ends_the_process_at_once()
    {
        using var folder = new TempDirectory();
        await using var proxy = await SecondProxy.StartAsync(cluster, folder, "proxy-twice", "Drain:Deadline=01:00:00", "Drain:LeastRate=0");
        await using var client = await proxy.LogInAsync(cluster.TakeUser());
        proxy.Process.Interrupt();
        await proxy.Process.SeeAsync("Draining: ");
        proxy.Process.Interrupt();
        Assert.NotEqual(0, await proxy.Process.ExitAsync());
        await client.ReadToTheEndAsync();
    }

    // Load balancers need the grace period to notice that the node is not ready.
    [Fact]
    public async Task A_node_that_is_stopped_while_it_drains_accepts_connections_until_the_grace_period_ends()
    {
        using var folder = new TempDirectory();
        await using var proxy = await SecondProxy.StartAsync(cluster, folder, "proxy-grace", "Http:Admin=127.0.0.1:0", "Drain:Grace=00:00:30", "Drain:Deadline=01:00:00");
        await using (var drain = Run("proxies", "drain", "proxy-grace", "--detach"))
        {
            Assert.True(await drain.ExitAsync() == 0, drain.Output);
        }

        proxy.Process.Interrupt();
        for (var attempt = 0; attempt < 20; attempt++)
        {
            await Pace.PauseAsync(50);
            await ConnectAsync(proxy.Port);
        }

        // The second signal ends the process at once.
        proxy.Process.Interrupt();
        await proxy.Process.ExitAsync();
    }

    private static async Task ConnectAsync(int port)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(new IPEndPoint(IPAddress.Loopback, port));
    }

    private MailProxyProcess Run(params string[] arguments) => MailProxyProcess.Start([.. arguments, "--config", Path.Combine(cluster.Data, "proxy.json")]);
}
