using System.Diagnostics;
using MailProxy.EndToEnd.Tests.Installed;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.OtherStores;

/// <summary>Runs the commands of the earlier release itself.</summary>
internal sealed class EarlierProgram(MixedCluster stores, string program) : IEarlierRelease
{
    public async Task MoveAsync(string user, string from, string to)
    {
        await RunAsync("user", "move", user, to);
        await Eventually.TrueAsync(async () => await stores.Cluster.StoreOfAsync(user) == to);
    }

    public async Task BeginMoveAsync(string user, string from, string to)
    {
        await using var stuck = await StuckDelivery.BeginAsync(stores.Cluster, user);
        await using var move = Start("user", "move", user, to);
        await stuck.HeldAsync();
        await move.KillAsync();
    }

    public async Task SetAsideAsync(string user, string from, string to, string id)
    {
        await stores.Cluster.DeliverAsync(user, id);
        await MoveAsync(user, from, to);
        await stores.DoveadmAsync(to, "expunge", "-u", user, "mailbox", "INBOX", "all");
        await RunAsync("user", "purge", user, "--from", from);
    }

    private WatchedProcess Start(params string[] arguments) =>
        new(new ProcessStartInfo(program, [.. arguments, "--config", stores.Cluster.File($"{InstalledCluster.First}.json")]));

    private async Task RunAsync(params string[] arguments)
    {
        await using var command = Start(arguments);
        Assert.True(await command.ExitAsync() == 0, command.Output);
    }
}
