using MailProxy.Operations.Moving;
using MailProxy.Operations.OldCopies;
using MailProxy.Operations.Stores;
using MailProxy.Operations.Users;
using MailProxy.Routing.Consul.Client;
using MailProxy.Testing;
using static MailProxy.Moves.Tests.Commands.RigCommands;
using static MailProxy.Moves.Tests.MoveRig;

namespace MailProxy.Moves.Tests.Commands;

public sealed class PurgeCommandTests
{
    private const string Bob = "bob@example.org";

    private static readonly PurgeUserRequest Purge = new() { User = Alice };
    private static readonly PurgeStoreRequest PurgeAll = new() { Store = "old", OlderThan = "0d", Parallel = 1 };

    public static TheoryData<Kind> Kinds => [Kind.Reference, Kind.Mdbox];

    [Theory, ClassData(typeof(Pairs))]
    public async Task A_later_purge_does_what_its_dry_run_says_and_leaves_no_key(Kind from, Kind to)
    {
        await using var rig = await StartAsync(from, to);
        await rig.DoAsync(Move);

        Assert.Contains("1 old copies would be purged: 3 messages", await rig.DoAsync(Purge with { DryRun = true }));
        Assert.Equal("a b", rig.Old.Bodies(Alice));
        Assert.Contains("1 old copies were purged: 3 messages", await rig.DoAsync(Purge));
        Assert.Contains("nothing to purge", await rig.DoAsync(Purge));

        Assert.Equal(("", "a b"), (rig.Old.Bodies(Alice), rig.New.Bodies(Alice)));
        Assert.Empty(await rig.ExportAsync("moves"));
    }

    [Theory, MemberData(nameof(Kinds))]
    public async Task No_route_makes_the_live_mailbox_an_old_copy(Kind kind)
    {
        await using var rig = await MovedAsync(kind);
        Assert.Contains("no old copy", await rig.FailAsync(Purge with { From = "new" }));
        Assert.Contains("no store nwe", await rig.FailAsync(Purge with { From = "nwe" }));
        await rig.DoAsync(PurgeAll with { Store = "new" });

        await rig.PutAsync($"users/{Alice}", "old");
        await rig.FailAsync(Purge);

        Assert.Equal(("a b", "a b"), (rig.Old.Bodies(Alice), rig.New.Bodies(Alice)));
    }

    [Theory, MemberData(nameof(Kinds))]
    public async Task Only_copies_that_are_old_enough_are_purged(Kind kind)
    {
        await using var rig = await MovedAsync(kind);
        rig.Clock.Leap(TimeSpan.FromDays(7));
        rig.Old.Deliver(Bob, "his");
        await rig.DoAsync(Move with { User = Bob });

        Assert.Contains("1 old copies stay, because they are younger", await rig.DoAsync(PurgeAll with { OlderThan = "7d" }));

        Assert.Equal(("", "his"), (rig.Old.Bodies(Alice), rig.Old.Bodies(Bob)));
    }

    [Fact]
    public async Task A_copy_of_unknown_age_is_purged_only_with_all_others()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        rig.New.PutBack(rig.Old.Snapshot());
        await rig.PutAsync($"users/{Alice}", "new");

        var output = await rig.DoAsync(PurgeAll with { OlderThan = "1s" });
        Assert.Contains("1 old copies stay, because their age is not known", output);
        Assert.Contains("may be incomplete", output);
        Assert.Equal("a b", rig.Old.Bodies(Alice));

        await rig.DoAsync(PurgeAll);
        Assert.Equal("", rig.Old.Bodies(Alice));
    }

    [Theory, MemberData(nameof(Kinds))]
    public async Task A_user_on_hold_is_named_and_does_not_stop_the_rest(Kind kind)
    {
        await using var rig = await MovedAsync(kind);
        rig.Old.Deliver(Bob, "his");
        await rig.DoAsync(Move with { User = Bob });
        await rig.DoAsync(new HoldUserRequest { User = Alice });

        Assert.Contains($"{Alice} is on hold", await rig.FailAsync(PurgeAll));

        Assert.Equal(("a b", ""), (rig.Old.Bodies(Alice), rig.Old.Bodies(Bob)));
    }

    [Fact]
    public async Task A_store_without_a_list_needs_a_file()
    {
        await using var rig = await StartAsync(Kind.Imap, Kind.Reference);
        await rig.DoAsync(Move);
        using var folder = new TempDirectory();
        var file = Path.Combine(folder.Path, "users");
        await File.WriteAllLinesAsync(file, ["a//b@example.org", "Alice@example.org"], Stop);

        Assert.Contains("--users FILE", await rig.FailAsync(PurgeAll));
        Assert.Contains("1 failed", await rig.FailAsync(PurgeAll with { Users = file }));

        Assert.Equal("", rig.Old.Bodies(Alice));
    }

    [Fact]
    public async Task A_move_at_its_last_step_still_counts()
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        await rig.InterruptAsync(Move with { Purge = true }, "new POST activate", "old ");
        Assert.Equal("new Finishing", await rig.WhereAsync());

        Assert.Contains("already being moved", await rig.FailAsync(PurgeAll));
    }

    [Fact]
    public async Task The_lock_keeps_out_every_other_command_but_only_with_its_session()
    {
        await using var rig = await MovedAsync(Kind.Reference);
        using var other = new Moves.Ledger.MoveLedger(rig.Consul, rig.Clock);
        await using var lease = await other.Locks.TakeAsync(Alice, "bob", TextWriter.Null, Stop);
        var keys = await rig.ExportAsync("moves");

        Assert.Contains("A command of bob", await rig.FailAsync(Move with { Store = "old" }));
        Assert.Contains("A command of bob", await rig.FailAsync(new DrainStoreRequest { Store = "new" }));
        OldCopyRequest[] requests = [Purge, new MergeUserRequest { User = Alice, From = "old" }, new RestoreSetAsideRequest { User = Alice }];
        foreach (var request in requests)
        {
            using var stop = new CancellationTokenSource();
            await using var notes = new StoppingWriter(stop);
            await Operations.OperationTable.For(request).RunAsync(rig.Call(notes) with { Stop = stop.Token }, request);
            Assert.Contains("waiting for its lock", notes.ToString());
        }

        Assert.Equal("a b", rig.Old.Bodies(Alice));
        await lease.DisposeAsync();
        await rig.ImportAsync(keys);
        rig.Clock.Skips = TimeSpan.FromMilliseconds(500);
        await rig.DoAsync(Move with { Store = "old" });
        Assert.Empty(await rig.ExportAsync("moves"));
    }

    [Theory, MemberData(nameof(Kinds))]
    public async Task A_purge_stops_if_the_route_changes_or_its_lock_is_lost(Kind kind)
    {
        await using var rig = await MovedAsync(kind);
        using var client = ConsulClients.Create(rig.Consul, TimeProvider.System);

        rig.Network.Before("old ", () => Now(() => client.Kv.DeleteTreeAsync("mailproxy/moves/", Stop)));
        Assert.Contains("lost its lock", await rig.FailAsync(Purge));

        rig.Network.Before("old ", () => Now(() => client.Kv.DeleteAsync($"mailproxy/users/{Alice}", Stop)));
        Assert.Contains("has changed meanwhile", await rig.FailAsync(Purge));

        Assert.StartsWith("a b", rig.Old.Bodies(Alice));
    }

    [Theory, MemberData(nameof(Kinds))]
    public async Task The_room_of_old_copies_is_counted(Kind kind)
    {
        await using var rig = await StartAsync(kind, kind);
        async Task<long?> MeasureAsync() => (await rig.AskAsync(new MeasureRequest { Store = "old" })).Stores["old"].OldOctets;

        Assert.Equal(0, await MeasureAsync());
        await rig.DoAsync(Move);
        Assert.True(await MeasureAsync() >= 3 * MemoryStore.ContentOf("a").Length);
        await rig.DoAsync(Purge);
        Assert.Equal(0, await MeasureAsync());
    }

    private static async Task<MoveRig> MovedAsync(Kind kind)
    {
        var rig = await StartAsync(kind, kind);
        await rig.DoAsync(Move);
        return rig;
    }

    // Presses Ctrl-C at a command's first note.
    private sealed class StoppingWriter(CancellationTokenSource stop) : StringWriter(CultureInfo.InvariantCulture)
    {
        public override void WriteLine(string? value)
        {
            base.WriteLine(value);
            stop.Cancel();
        }
    }
}
