using MailProxy.Moves.Ledger;
using MailProxy.Operations;
using MailProxy.Operations.OldCopies;
using static MailProxy.Moves.Tests.Commands.RigCommands;
using static MailProxy.Moves.Tests.MoveRig;

namespace MailProxy.Moves.Tests.Commands;

public sealed class ClearBackupTests
{
    private const string Stray = "stray_backup";

    private static readonly ClearBackupRequest Clear = new() { User = Alice };

    [Fact]
    public async Task Status_names_each_users_stray_backup_with_a_command_that_clears_it()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        await RecordAsync(rig, RecordOf(rig) with { Pids = [] });
        await RecordAsync(rig, RecordOf(rig) with { Id = "b2", User = "bob@example.org", Pids = [71, 72] });

        var problems = (await rig.AskAsync(new Operations.Status.StatusRequest())).Problems.Where(one => one.Kind == Stray).ToList();

        Assert.Equal([Alice, "bob@example.org"], problems.Select(problem => problem.Subject).Order());
        Assert.EndsWith($"mailproxy user clear-backup {Alice}", problems.Single(problem => problem.Subject == Alice).Remedy);
        Assert.Equal(1, (await rig.AskAsync(Clear)).Cleared);
        Assert.Equal($"at new ({rig.New.Address}, pids 71, 72)", (await rig.ProblemAsync(Stray))!.Detail);
    }

    [Fact]
    public async Task Without_proof_only_restarted_clears_a_record_also_of_a_closed_account()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        await RecordAsync(rig, RecordOf(rig));
        rig.New.IsDown = true;
        rig.Users.Known = [];

        var refusal = await rig.AskAsync(Clear);
        Assert.Equal((1, 0), (refusal.ExitCode, refusal.Cleared));
        Assert.EndsWith($"mailproxy user clear-backup {Alice} --restarted", refusal.ToText());
        Assert.NotNull(await rig.ProblemAsync(Stray));

        await rig.DoAsync(Clear with { Restarted = true });
        Assert.Null(await rig.ProblemAsync(Stray));
    }

    [Fact]
    public async Task The_backup_of_a_running_move_is_no_problem_and_is_not_cleared()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        await using var context = rig.Open();
        var move = new MoveRecord("m1", Alice, "old", "new", MoveStep.Copying, rig.Clock.GetUtcNow(), "bob");
        await using (await context.Moves.BeginAsync(move, Stop))
        {
            await RecordAsync(rig, RecordOf(rig) with { Epoch = move.Epoch });

            Assert.Null(await rig.ProblemAsync(Stray));
            Assert.False((await rig.AskAsync(Clear with { Restarted = true })).Done);
        }

        Assert.NotNull(await rig.ProblemAsync(Stray));
    }

    [Fact]
    public async Task A_record_that_cannot_be_read_is_a_problem()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        Assert.Null(await rig.ProblemAsync("stray_backups_unknown"));

        await rig.PutAsync("plans/.backups/x/y", "[1]");

        Assert.Contains("plans/.backups/x/y", (await rig.ProblemAsync("stray_backups_unknown"))!.Detail);
    }

    [Fact]
    public async Task A_user_without_a_record_is_done_and_an_unknown_name_is_refused()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        rig.Users.Known = [Alice];

        Assert.Equal($"No copy by doveadm of {Alice} is recorded.", (await rig.AskAsync(Clear)).ToText());
        await Assert.ThrowsAsync<OperationException>(() => rig.AskAsync(Clear with { User = "alcie@example.org" }));
    }

    private static BackupRecord RecordOf(MoveRig rig) => new("b1", Alice, "new", rig.New.Address, "m1", 1, rig.Clock.GetUtcNow(), "bob");

    private static async Task RecordAsync(MoveRig rig, BackupRecord record)
    {
        await using var context = rig.Open();
        await context.Routes.Backups.WriteAsync(record, Stop);
    }
}
