using MailProxy.Moves.OldCopies;
using MailProxy.Moves.Tests.Commands;
using MailProxy.Operations.Locating;
using static MailProxy.Moves.Tests.MoveRig;

namespace MailProxy.Moves.Tests;

/// <summary>While a backup has not answered, no command routes its user to the store where it may still delete.</summary>
public sealed class StrayBackupTests
{
    private const int Pid = 77;
    private const string Records = "plans/.backups";

    [Fact]
    public async Task No_move_goes_on_until_the_process_of_an_unanswered_backup_has_gone()
    {
        await using var rig = await HangAsync("new doveadm sync");

        Assert.Contains($"processes {Pid} there", await rig.FailAsync(Move with { Store = null, Resume = true, Timeout = 5 }));
        Assert.Equal("old Copying", await rig.WhereAsync());
        Assert.Contains($"processes {Pid} there", await rig.ResumeAsync(abort: true));
        Assert.Contains($"processes {Pid} there", await rig.FailAsync(Move with { Timeout = 5 }));
        Assert.Equal("old", await rig.WhereAsync());

        // A process that has begun since then is not the stray.
        ((MemoryDovecot)rig.New).HungPids[0] = Pid + 1;
        await rig.DoAsync(Move);
        Assert.Empty(await rig.ExportAsync(Records));
    }

    [Fact]
    public async Task The_source_is_not_purged_after_a_route_by_hand_because_the_stray_would_repeat_that()
    {
        await using var rig = await HangAsync("old doveadm kick", "new doveadm sync");
        await rig.ResumeAsync(abort: true);
        rig.New.Disk.Delete(Alice, OldCopy.Mark);
        await rig.PutAsync($"users/{Alice}", "new");

        Assert.Contains($"processes {Pid} there", await rig.FailAsync(new Operations.OldCopies.PurgeUserRequest { User = Alice }));

        Assert.Equal("a b", rig.Old.Bodies(Alice));
    }

    [Fact]
    public async Task A_user_on_hold_does_not_wait_for_it()
    {
        await using var rig = await HangAsync("old doveadm kick", "new doveadm sync");

        Assert.Contains("the move is undone", await rig.FailAsync(Move with { Store = null, Resume = true }));

        Assert.Equal("old", await rig.WhereAsync());
        Assert.Single(await rig.ExportAsync(Records));
    }

    [Fact]
    public async Task Neither_serve_nor_locate_pins_the_user_there()
    {
        await using var rig = await HangAsync("old doveadm kick", "new doveadm sync");
        await rig.ResumeAsync(abort: true);
        rig.New.Disk.Delete(Alice, OldCopy.Mark);
        rig.Old.PutBack(new MemoryDisk().Users);

        Assert.Contains($"processes {Pid} there", await rig.FailAsync(new ServeUserRequest { User = Alice, Store = "new" }));
        Assert.Contains("No pin was written", await rig.FailAsync(new LocateRequest { User = Alice, Pin = true }));

        Assert.Equal("old", await rig.WhereAsync());
    }

    [Fact]
    public async Task A_list_of_processes_that_cannot_be_read_proves_nothing()
    {
        await using var rig = await HangAsync("new doveadm sync");
        ((MemoryDovecot)rig.New).HungPids.Clear();
        ((MemoryDovecot)rig.New).Forbidden = ["processStatus"];

        Assert.Contains("--restarted", await rig.FailAsync(Move with { Store = null, Resume = true }));
    }

    [Fact]
    public async Task A_pass_of_a_version_that_recorded_no_backups_needs_the_same_proof()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        await rig.InterruptAsync(Move, "new doveadm sync", "");
        await rig.PutAsync((await rig.ExportAsync("moves")).Keys.Single(key => key.EndsWith("/last-pass", StringComparison.Ordinal)), "two copies");
        ((MemoryDovecot)rig.New).HungPids.Add(Pid);
        rig.Clock.Skips = StrayBackups.Pause;

        Assert.Contains($"processes {Pid} there", await rig.FailAsync(Move with { Store = null, Resume = true, Timeout = 5 }));
    }

    private static async Task<MoveRig> HangAsync(params string[] before)
    {
        var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        await rig.InterruptAsync(Move, before);
        ((MemoryDovecot)rig.New).HungPids.Add(Pid);
        rig.Clock.Skips = StrayBackups.Pause;
        return rig;
    }
}
