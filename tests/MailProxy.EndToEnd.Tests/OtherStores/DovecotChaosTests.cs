using System.Collections.Concurrent;
using MailProxy.EndToEnd.Tests.Installed;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;
using static MailProxy.EndToEnd.Tests.OtherStores.MixedCluster;

namespace MailProxy.EndToEnd.Tests.OtherStores;

/// <summary>
/// Moves between Dovecots under deliveries, while the command, the proxy or a Dovecot is killed. tests/chaos/dovecot-chaos runs the long form.
/// </summary>
[Trait(Tier.Name, Tier.Long)]
public sealed class DovecotChaosTests(MixedCluster stores) : IClassFixture<MixedCluster>, IDisposable
{
    private static readonly string[] Steps = ["copying from", "is on hold", "copying the rest", "both stores have the same"];

    private readonly ConcurrentDictionary<string, string> _acknowledged = new();
    private readonly SemaphoreSlim _proxy = new(1);
    private volatile bool _isOver;
    private int _next;

    private InstalledCluster Cluster => stores.Cluster;

    [Fact]
    public async Task Each_acknowledged_message_is_at_the_users_store_exactly_once()
    {
        var seed = int.TryParse(Environment.GetEnvironmentVariable("MAILPROXY_CHAOS_SEED"), out var given) ? given : Random.Shared.Next();
        var (lanes, moves) = (5, TestScale.Pick(1, 40));
        TestContext.Current.TestOutputHelper!.WriteLine($"Seed {seed}");

        // Each user has two Dovecots of their own, so that the moves can wait side by side for Consul to release a killed command's lock.
        var users = new List<string>();
        for (var lane = 0; lane < lanes; lane++)
        {
            await stores.DovecotAsync($"mdbox-{lane}", Mdbox);
            users.Add(await stores.TakeUserAsync(await stores.DovecotAsync($"maildir-{lane}")));
            await Cluster.DeliverAsync(users[^1], $"first{lane}");
            _acknowledged[$"first{lane}"] = users[^1];
        }

        var sending = Task.Run(() => SendAsync(users));
        string[][] ends;
        try
        {
            ends = await Task.WhenAll(users.Select((user, lane) => Task.Run(() => MoveAsync(user, lane, moves, new Random(seed + lane)))));
        }
        finally
        {
            _isOver = true;
            await sending;
        }

        foreach (var user in users)
        {
            await RequireOnceAsync(user);
        }

        var counts = ends.SelectMany(lane => lane).CountBy(end => end).OrderBy(count => count.Key, StringComparer.Ordinal).Select(count => $"{count.Value} {count.Key}");
        TestContext.Current.TestOutputHelper.WriteLine($"{lanes * moves} moves, {_acknowledged.Count} acknowledged messages, each there once: {string.Join("; ", counts)}");
    }

    public void Dispose() => _proxy.Dispose();

    private async Task RequireOnceAsync(string user)
    {
        var wanted = _acknowledged.Where(message => message.Value == user).Select(message => message.Key).ToList();
        var found = new Dictionary<string, int>();
        await Eventually.TrueAsync(async () => await Record.ExceptionAsync(async () =>
        {
            using var imap = await MailClients.ImapAsync(Cluster, user);
            await imap.Inbox!.OpenAsync(MailKit.FolderAccess.ReadOnly);
            found = (await MailKit.IMailFolderExtensions.FetchAsync(imap.Inbox, 0, -1, MailKit.MessageSummaryItems.Envelope))
                .CountBy(message => message.Envelope!.MessageId!.Split('@')[0]).ToDictionary();
        }) is null, everyMilliseconds: 200);
        Assert.Empty(wanted.Where(id => found.GetValueOrDefault(id) != 1).Select(id => $"{user} has {id} {found.GetValueOrDefault(id)} times"));
    }

    private async Task<string[]> MoveAsync(string user, int lane, int moves, Random random)
    {
        var ends = new string[moves];
        string[] pair = [$"maildir-{lane}", $"mdbox-{lane}"];
        for (var round = 0; round < moves; round++)
        {
            var to = (await Cluster.Consul.ReadAsync($"users/{user}")).Contains(pair[0], StringComparison.Ordinal) ? pair[1] : pair[0];
            var victim = new[] { "command", "command", pair[0], pair[1], "proxy" }[(lane + round) % 5];
            await using (var move = Cluster.StartCommand(["user", "move", user, to, "--timeout", "20", .. random.Next(3) == 0 ? ["--purge"] : Array.Empty<string>()]))
            {
                var step = Steps[random.Next(Steps.Length)];
                await Eventually.TrueAsync(() => move.HasExited || move.CountOf(step) > 0);
                await Pace.PauseAsync(random.Next(step == Steps[0] || step == Steps[2] ? 400 : 40));
                await KillAsync(victim, move);
                await move.ExitAsync();
                Assert.DoesNotContain("not known to come from", move.Output, StringComparison.Ordinal);
            }

            var isLeft = (await stores.RunAsync(0, "user", "move", user, "--status")).Contains("whose command", StringComparison.Ordinal);
            var way = isLeft ? random.Next(2) == 0 ? "--resume" : "--abort" : "no command";
            await (isLeft ? SettleAsync(user, way) : Task.CompletedTask);
            var isMoved = (await Cluster.Consul.ReadAsync($"users/{user}")).Contains(to, StringComparison.Ordinal);
            ends[round] = $"{victim.Split('-')[0]} killed, {way}, {(isMoved ? "moved" : "undone")}";
            await RequireOnceAsync(user);
        }

        return ends;
    }

    private async Task SettleAsync(string user, string way)
    {
        await using var command = Cluster.StartCommand("user", "move", user, way);
        await command.ExitAsync();
        if (command.Output.Contains("Finish it with --resume", StringComparison.Ordinal))
        {
            await stores.RunAsync(0, "user", "move", user, "--resume");
        }

        Assert.DoesNotContain("not known to come from", command.Output, StringComparison.Ordinal);
        Assert.True((await stores.RunAsync(0, "user", "move", user, "--status")).Contains("is not being moved", StringComparison.Ordinal), command.Output);
    }

    private async Task KillAsync(string victim, MailProxyProcess move)
    {
        if (victim == "command")
        {
            await move.KillAsync();
        }
        else if (victim != "proxy")
        {
            await stores.Dovecots[victim].DisposeAsync();
            await stores.Dovecots[victim].StartAsync();
        }
        else
        {
            await _proxy.WaitAsync();
            await Cluster.Nodes[InstalledCluster.Public].DisposeAsync();
            await Cluster.RestartProxyAsync();
            _proxy.Release();
        }
    }

    // Each attempt has an id of its own: a message whose answer was lost may be stored, and SMTP allows its repeat to be a second copy.
    private async Task SendAsync(List<string> users)
    {
        while (!_isOver)
        {
            var (id, user) = ($"m{++_next}", users[_next % users.Count]);
            if (await Record.ExceptionAsync(() => MailSender.SendAsync(Cluster.Port(25), "me@example.net", [user], Messages.Make(id))) is null)
            {
                _acknowledged[id] = user;
            }

            await Pace.PauseAsync(TestScale.Pick(100, 50));
        }
    }
}
