using MailProxy.Moves.Bulk;
using MailProxy.Moves.Pins;
using MailProxy.Routing.Rules;
using MailProxy.Routing.Tests;
using MailProxy.Testing;

namespace MailProxy.Moves.Tests.Plans;

/// <summary>Drains with the real commands and routing, and simulated stores.</summary>
public sealed class LargeDrainTests
{
    [Fact]
    public async Task Two_drains_run_side_by_side_and_leave_homes_instead_of_pins()
    {
        await using var rig = await DrainRig.StartAsync();
        rig.AddHomes("s1", 70);
        rig.AddHomes("s2", 70);
        rig.AddHomes("s3", 1);
        var (begun, goOn) = (new System.Collections.Concurrent.ConcurrentDictionary<string, bool>(), new TaskCompletionSource());
        rig.Cluster.Stores.Arrived = move =>
        {
            begun[move.From] = true;
            return goOn.Task;
        };

        Task<bool>[] drains = [rig.DrainAsync("s1", "s3"), rig.DrainAsync("s2", "s4")];
        await Eventually.TrueAsync(() => begun.Count == 2 || drains.Any(drain => drain.IsCompleted), () => rig.Output);
        Assert.All(drains, drain => Assert.False(drain.IsCompleted, $"{drain.Exception}\n{rig.Output}"));
        Assert.Contains("side by side if neither", (await Assert.ThrowsAsync<MoveException>(() => rig.DrainAsync("s3", "s4"))).Message, StringComparison.Ordinal);
        Assert.Contains("is moving many users", (await Assert.ThrowsAsync<MoveException>(() => rig.PruneAsync())).Message, StringComparison.Ordinal);
        goOn.SetResult();

        Assert.All(await Task.WhenAll(drains), isDone => Assert.True(isDone, rig.Output));
        Assert.Empty(await rig.PinsAsync());
        Assert.Equal([("s3", 71), ("s4", 70)], rig.Cluster.Directory.Homes.Values.CountBy(home => home).Select(one => (one.Key, one.Value)).Order());
        Assert.True(rig.RoutesAreRight());
        Assert.Equal(["s3", "s4"], rig.Cluster.Proxies["proxy-1"].View.Slots!.Counts().Keys.Order());
    }

    [Fact]
    public async Task A_pin_stays_if_the_home_is_refused_and_a_later_prune_removes_it()
    {
        await using var rig = await DrainRig.StartAsync();
        rig.AddHomes("s1", 3);
        rig.Cluster.Directory.Refusal = "read only";

        Assert.True(await rig.DrainAsync("s1", "s2"));

        Assert.Contains("Pins that stay: 3. That of s1-0@example.org: read only.", rig.Output, StringComparison.Ordinal);
        Assert.True(rig.RoutesAreRight());
        Assert.All(await rig.PruneAsync(), pin => Assert.Equal("without the pin, the home leads elsewhere", pin.Stays));
        rig.Cluster.Directory.Refusal = null;
        Assert.All(await rig.PruneAsync(writes: true), pin => Assert.True(pin is { IsOnItsWay: true, IsWritten: true }));
        Assert.Contains("s1-0@example.org: the home s1 was replaced by s2", rig.Output, StringComparison.Ordinal);
        Assert.Empty(await rig.PinsAsync());
        Assert.True(rig.RoutesAreRight());
    }

    [Theory]
    [InlineData(null)]
    [InlineData("s1")]
    public async Task A_drain_that_has_waited_for_the_same_drain_moves_nobody_again(string? home)
    {
        await using var rig = await DrainRig.StartAsync();
        var user = Enumerable.Range(0, 99).Select(number => $"user{number}@example.org").First(name => SlotHash.SlotOf(name, 4) == 0);
        rig.Cluster.Stores.Mail[user] = "s1";
        _ = home is not null && rig.Cluster.Directory.Homes.TryAdd(user, home);
        var goOn = new TaskCompletionSource();
        rig.Cluster.Stores.Arrived = _ => goOn.Task;
        var first = rig.DrainAsync("s1", "s2");
        await Eventually.TrueAsync(() => rig.Cluster.Stores.Moved == 1, () => rig.Output);
        var second = rig.DrainAsync("s1", "s2");
        await Eventually.TrueAsync(() => rig.Output.Contains("waiting for its lock", StringComparison.Ordinal), () => rig.Output);
        goOn.SetResult();

        Assert.Equal((true, false), (await first, await second));
        Assert.Contains("names s2 now, and no longer s1", rig.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Users_who_forward_or_have_a_pin_in_capitals_move_and_pins_without_a_mailbox_are_named()
    {
        await using var rig = await DrainRig.StartAsync();
        rig.AddHomes("s1", 2);
        rig.Cluster.Directory.Readers.Add("boss@example.org");
        rig.Cluster.Directory.Homes["s1-1@example.org"] = "s3";
        await rig.Consul.PutAsync("mailproxy/users/S1-1@example.org", "s1");
        await rig.Consul.PutAsync("mailproxy/users/new@example.org", "s1");

        Assert.True(await rig.DrainAsync("s1", "s2"), rig.Output);

        Assert.Equal(["s2", "s2"], rig.Cluster.Stores.Mail.Values);
        await Eventually.TrueAsync(rig.RoutesAreRight);
        Assert.Contains("the 2 pins of 'mailproxy pins --store s1'", rig.Output, StringComparison.Ordinal);
        await using var context = rig.Cluster.OpenMoves();
        Assert.Equal("s1-0@example.org", (await context.FindUserAsync("s1-0@example.org", default)).Name);
    }

    [Fact]
    public async Task No_move_begins_while_2000_pins_wait()
    {
        await using var rig = await DrainRig.StartAsync();
        await using var context = rig.Cluster.OpenMoves();
        await context.StartAsync(default);
        var goOn = new TaskCompletionSource();
        await using var retirement = new PinRetirement(context, _ => { }) { Guard = stop => goOn.Task.WaitAsync(stop) };
        for (var number = 1; number < 2_000; number++)
        {
            retirement.Add(new($"user{number}@example.org", "s1", MayWrite: true));
        }

        Assert.True(await retirement.AwaitRoomAsync(default, default));
        retirement.Add(new("last@example.org", "s1", MayWrite: true));
        var room = retirement.AwaitRoomAsync(default, default);
        Assert.False(room.IsCompleted);
        goOn.SetResult();
        Assert.True(await room);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Long)]
    public async Task Slots_with_very_many_users_are_split_and_move_in_parts()
    {
        await using var rig = await DrainRig.StartAsync();
        foreach (var user in Enumerable.Range(0, 9_000).Select(number => $"user{number}@example.org").Where(user => SlotHash.SlotOf(user, 4) == 0))
        {
            rig.Cluster.Stores.Mail[user] = "s1";
        }

        using var finish = new CancellationTokenSource();
        rig.Cluster.Stores.Arrived = _ => rig.Output.Contains("users follow", StringComparison.Ordinal) ? finish.CancelAsync() : Task.CompletedTask;

        Assert.False(await rig.DrainAsync("s1", "s2", finish.Token));

        Assert.Contains("the 4 slots are first split into 16", rig.Output, StringComparison.Ordinal);
        Assert.Contains("users go ahead", rig.Output, StringComparison.Ordinal);

        // Half of a slot's users have got pins. With lent turns, up to 127 of their moves had begun, and have ended.
        Assert.InRange((await rig.PinsAsync()).Count, 100, 300);
        await Eventually.TrueAsync(rig.RoutesAreRight);
    }

    [Fact]
    public async Task A_slot_stays_while_the_move_of_one_of_its_users_could_be_undone_without_a_pin()
    {
        await using var rig = await DrainRig.StartAsync();
        var user = Enumerable.Range(0, 99).Select(number => $"user{number}@example.org").First(name => SlotHash.SlotOf(name, 4) == 0);
        rig.Cluster.Stores.Mail[user] = "s1";
        await using var context = rig.Cluster.OpenMoves();
        await context.StartAsync(default);
        await using var move = await context.Moves.BeginAsync(Steps.MoveCluster.NewMove("s1", "s3") with { User = user }, default);

        var shift = new SlotShift(context, new ResidentList(context, null));
        var refusal = await Assert.ThrowsAsync<MoveException>(() => shift.ShiftAsync([new(0, "s1", "s2")], 4, null, default));

        Assert.Contains($"{user} is being moved", refusal.Message, StringComparison.Ordinal);
        await move.ForgetAsync(restore: true, default);
        await Eventually.TrueAsync(rig.RoutesAreRight);
    }

    [Theory]
    [InlineData(4_096, 2_000, null, 1)]
    [InlineData(4_096, 24_000, null, 16)]
    [InlineData(65_536, 3_000, null, 1)]
    [InlineData(4_096, 24_000, "busy", 1)]
    public void A_split_stays_within_the_limit_of_slots(int slots, int largest, string? obstacle, int parts) =>
        Assert.Equal(parts, SlotSplit.Of(SlotTable.Empty(slots), largest, obstacle).Parts);
}
