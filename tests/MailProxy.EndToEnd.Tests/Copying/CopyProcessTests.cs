using System.Globalization;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Copying;

/// <summary>No process of a copy command outlives its move.</summary>
[Collection(nameof(MovesCollection))]
[Trait(Tier.Name, Tier.Slow)]
public sealed class CopyProcessTests(DevClusterFixture cluster) : IDisposable
{
    private const int Terminate = 15;

    // A child, and an orphan in a session of its own. Both keep the output open.
    private const string Family = """
        sleep 900 &
        child=$!
        orphan=$(setsid $CLEAN sh -c 'sleep 900 >&2 & echo $!')
        echo "processes $PPID $$ $child $orphan"
        """;

    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(Signals.Kill)]
    [InlineData(Terminate)]
    [InlineData(Signals.Stop)]
    public async Task The_command_and_its_descendants_die_with_a_move_that_is_killed_or_suspended(int signal)
    {
        await using var move = Move(cluster.TakeUser("store-1"), "store-2", "--via", Command($"CLEAN='env -i'\n{Family}\nwait"), "--timeout", "900");
        var processes = await ProcessesAsync(move);

        Signals.Send(move.Id, signal);

        Assert.True(SpinWait.SpinUntil(() => !processes.Any(IsRunning), TimeSpan.FromMinutes(2)));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Long)]
    public async Task A_resumed_move_ends_a_copy_that_lost_its_guard_and_keeps_its_own_time_limit()
    {
        var user = cluster.TakeUser("store-1");
        var processes = await StrandAsync(user);

        // The resumed move is past the proxies' confirmations, so only the copy can use up the time.
        await using var move = Move(user, "--resume", "--via", Command("sleep 900"), "--timeout", "1");

        Assert.Equal(1, await move.ExitAsync());
        Assert.Contains("was not copied within 1 s", move.Output, StringComparison.Ordinal);
        Assert.DoesNotContain(processes, IsRunning);
    }

    [Fact]
    public async Task What_a_command_leaves_behind_is_killed_before_the_route_changes()
    {
        await using var move = Move(cluster.TakeUser("store-1"), "store-2", "--via", Command($"CLEAN='env -i'\n{Family}"));
        var processes = await ProcessesAsync(move);

        await move.SeeAsync("the route changes");

        Assert.DoesNotContain(processes, IsRunning);
        Assert.Equal(0, await move.ExitAsync());
        Assert.Contains("has left processes behind", move.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("Warning", move.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task If_the_guard_is_killed_the_move_ends_the_command_and_is_undone()
    {
        await using var move = Move(cluster.TakeUser("store-1"), "store-2", "--via", Command($"{Family}\nwait"));
        var processes = await ProcessesAsync(move);

        Signals.Send(processes[0], Signals.Kill);

        Assert.Equal(1, await move.ExitAsync());
        Assert.DoesNotContain(processes, IsRunning);
    }

    [Fact]
    public async Task A_command_that_does_not_exist_is_named_and_leaves_no_mailbox_that_would_stop_the_next_move()
    {
        var user = cluster.TakeUser("store-1");
        await using var move = Move(user, "store-2", "--via", _folder.File("missing"));

        Assert.Equal(1, await move.ExitAsync());
        Assert.Contains("missing' cannot be run: ", move.Output, StringComparison.Ordinal);
        await using var next = Move(user, "store-2");
        Assert.True(await next.ExitAsync() == 0, next.Output);
    }

    [Fact]
    public async Task The_check_also_reads_a_reference_store()
    {
        var user = cluster.TakeUser("store-1");
        await MailSender.SendAsync(cluster.Port(25), "me@example.net", [user], Messages.Make("left-behind"));
        await using (var away = Move(user, "store-2", "--via", "true"))
        {
            Assert.Equal(0, await away.ExitAsync());
        }

        await using var back = Move(user, "store-1", "--via", "true");

        Assert.Equal(1, await back.ExitAsync());
        Assert.Contains("not known to come from store-2: 1 in INBOX", back.Output, StringComparison.Ordinal);
    }

    // Leaves a copy running whose move and guard were both killed.
    private async Task<int[]> StrandAsync(string user)
    {
        await using var move = Move(user, "store-2", "--via", Command($"{Family}\nexec >/dev/null 2>&1\nwait"));
        var processes = await ProcessesAsync(move);
        move.Freeze();
        Signals.Send(processes[0], Signals.Kill);
        Signals.Send(move.Id, Signals.Kill);
        await move.ExitAsync();
        Assert.All(processes[1..], process => Assert.True(IsRunning(process)));
        return processes;
    }

    // Returns the ids of the guard, the command, its child and the orphan.
    private static async Task<int[]> ProcessesAsync(MailProxyProcess move) =>
        [.. (await move.SeeAsync("  processes ")).Trim().Split(' ').Skip(1).Select(id => int.Parse(id, CultureInfo.InvariantCulture))];

    private static bool IsRunning(int process)
    {
        try
        {
            var stat = File.ReadAllText($"/proc/{process}/stat");
            return stat[stat.LastIndexOf(')') + 2] is not ('Z' or 'X');
        }
        catch (IOException)
        {
            return false;
        }
    }

    private string Command(string text)
    {
        var file = _folder.File(Path.GetRandomFileName());
        File.WriteAllText(file, $"#!/bin/sh\n{text}\n");
        File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        return file;
    }

    private MailProxyProcess Move(params string[] arguments) =>
        MailProxyProcess.Start(["user", "move", .. arguments, "--config", Path.Combine(cluster.Data, "proxy.json")]);
}
