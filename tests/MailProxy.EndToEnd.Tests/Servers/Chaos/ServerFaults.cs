using MailProxy.EndToEnd.Tests.Moves.Chaos;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Servers.Chaos;

/// <summary>Kills and freezes servers and proxies, and stops Consul. Each fault ends by itself, and no target has two faults at once.</summary>
internal sealed class ServerFaults(ServerCluster cluster, ChaosDice dice, ChaosJournal journal, ServerChaosSize size)
{
    private readonly HashSet<object> _hit = [];

    /// <summary>Runs until it is stopped. All processes are running when it returns.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        var running = new List<Task>();
        while (true)
        {
            try
            {
                await Pace.PauseAsync(dice.Around((int)size.FaultEvery.TotalMilliseconds), stop);
            }
            catch (OperationCanceledException)
            {
                await Task.WhenAll(running);
                return;
            }

            running.RemoveAll(fault => fault.IsCompletedSuccessfully);
            if (running.Count < size.AtOnce)
            {
                running.Add(HitAsync());
            }
        }
    }

    private Task HitAsync()
    {
        var server = dice.Of(cluster.Servers);
        var proxy = dice.Of(cluster.Proxies);
        return dice.Next(10) switch
        {
            < 3 => OnceAsync("server killed", server, () => KillServerAsync(server)),
            < 6 => OnceAsync("server frozen", server, () => FreezeServerAsync(server)),
            < 7 => OnceAsync("proxy killed", proxy, () => KillProxyAsync(proxy)),
            < 9 => OnceAsync("proxy frozen", proxy, () => FreezeProxyAsync(proxy)),
            _ => OnceAsync("Consul away", cluster, RestartConsulAsync),
        };
    }

    private async Task OnceAsync(string name, object what, Func<Task> fault)
    {
        lock (_hit)
        {
            if (!_hit.Add(what))
            {
                return;
            }
        }

        journal.Count("faults: " + name);
        await fault();
        lock (_hit)
        {
            _hit.Remove(what);
        }
    }

    // Most faults are short. One in four has the maximum duration.
    private int Duration() => dice.Percent(25) ? size.Longest : dice.Next(size.Longest / 4);

    private async Task KillServerAsync(GuardedDovecot server)
    {
        journal.Killed(server.Name);
        server.Kill(Duration());
        await Pace.PauseAsync(500);
        await server.WaitAsync();
    }

    private async Task FreezeServerAsync(GuardedDovecot server)
    {
        journal.Froze(server.Name);
        server.SlowFence(dice.Percent(25) ? size.Longest / 2_000 : 0);
        server.Freeze();
        await Pace.PauseAsync(Duration());
        server.Thaw();
        journal.Thawed(server.Name);
        await server.WaitAsync();
    }

    private async Task KillProxyAsync(ChaosNode proxy)
    {
        journal.Killed(proxy.Name);
        await proxy.KillAsync();
        await Pace.PauseAsync(Duration());
        await proxy.StartAsync();
        journal.Note("", $"{proxy.Name} serves again");
    }

    private async Task FreezeProxyAsync(ChaosNode proxy)
    {
        journal.Froze(proxy.Name);
        proxy.Freeze();
        await Pace.PauseAsync(Duration());
        proxy.Thaw();
        journal.Thawed(proxy.Name);
    }

    private async Task RestartConsulAsync()
    {
        journal.Killed("consul");
        await cluster.StopConsulAsync();
        await Pace.PauseAsync(Duration());
        await cluster.StartConsulAsync();
        journal.Note("", "consul answers again");
    }
}
