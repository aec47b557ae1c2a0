using MailProxy.Operations.OldCopies;
using MailProxy.Testing;
using static MailProxy.Moves.Tests.Commands.RigCommands;
using static MailProxy.Moves.Tests.MoveRig;

namespace MailProxy.Moves.Tests.Commands;

public sealed class SetAsideCommandTests
{
    private const string Hints = "plans/.set-aside";

    private static readonly RestoreSetAsideRequest Restore = new() { User = Alice };

    [Theory, ClassData(typeof(Pairs))]
    public async Task What_a_purge_sets_aside_is_listed_and_comes_back_once(Kind from, Kind to)
    {
        await using var rig = await StartAsync(from, to);
        await rig.DoAsync(Move);
        rig.New.Expunge(Alice, 1);
        var output = await rig.DoAsync(new PurgeUserRequest { User = Alice });

        Assert.Contains("1 messages and scripts were added", await rig.DoAsync(Restore));
        Assert.Contains("0 messages and scripts were added", await rig.DoAsync(Restore));

        Assert.Equal("b a", rig.New.Bodies(Alice));
        var file = Assert.Single((await rig.AskAsync(new SetAsideRequest { User = Alice })).Files);
        Assert.NotNull(file.Restored);
        Assert.Contains($"{file.Machine}:{file.Path}", output);
        Assert.Empty((await rig.AskAsync(new SetAsideRequest { User = "bob@example.org" })).Files);
    }

    [Theory, ClassData(typeof(Pairs))]
    public async Task A_merge_brings_deleted_mail_back_only_with_all(Kind from, Kind to)
    {
        await using var rig = await StartAsync(from, to);
        await rig.DoAsync(Move);
        rig.New.Expunge(Alice, 1);
        var late = rig.Old.Deliver(Alice, "late") ? " late" : "";
        var merge = new MergeUserRequest { User = Alice, From = "old" };

        await rig.DoAsync(merge);
        Assert.Equal($"b{late}", rig.New.Bodies(Alice));

        await rig.DoAsync(merge with { All = true });
        await rig.DoAsync(merge with { All = true });
        Assert.Equal($"b{late} a", rig.New.Bodies(Alice));
    }

    [Fact]
    public async Task A_merge_takes_all_that_a_wrong_route_has_delivered()
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        rig.New.Deliver(Alice, "stray");

        await rig.FailAsync(new MergeUserRequest { User = Alice, From = "old" });
        await rig.DoAsync(new MergeUserRequest { User = Alice, From = "new" });

        Assert.Equal(("a b stray", "stray"), (rig.Old.Bodies(Alice), rig.New.Bodies(Alice)));
    }

    [Fact]
    public async Task A_silent_store_and_a_damaged_file_are_named_and_do_not_stop_the_rest()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Reference);
        var damaged = await rig.SetAsideAsync("x");
        await File.WriteAllTextAsync(damaged.Path, "no tar", Stop);
        await rig.SetAsideAsync("y");
        rig.New.IsDown = true;

        var output = await rig.FailAsync(Restore);

        Assert.Contains("The files of new are not known", output);
        Assert.Contains($"not done: {damaged.Machine}:{damaged.Path}", output);
        Assert.Equal("a b y", rig.Old.Bodies(Alice));
        Assert.EndsWith(damaged.Name, Assert.Single(await rig.ExportAsync(Hints)).Key);
        Assert.Equal(1, (await rig.AskAsync(new SetAsideRequest())).ExitCode);
    }

    [Fact]
    public async Task A_file_of_another_machine_is_a_problem_until_a_terminal_restores_a_copy()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        await using var context = rig.Open();
        using var folder = new TempDirectory();
        var file = await rig.SetAsideAsync("x");
        var copy = Path.Combine(folder.Path, file.Name);
        File.Move(file.Path, copy);
        await context.Routes.SetAside.WriteAsync(file with { Machine = "other", Path = copy }, Stop);

        Assert.Equal($"{Alice} in other:{copy}", await ProblemAsync(rig));
        Assert.Empty(await context.Routes.Plans.ListAsync(Stop));
        Assert.Contains("out of reach", await rig.FailAsync(Restore));
        await rig.FailAsync(Restore with { File = copy });
        await rig.FailAsync(Restore with { File = Path.GetRelativePath(context.Deleting.SetAsideFolder, copy) });
        Assert.False((await rig.AskAsync(Restore with { User = "bob@example.org", File = copy }, isInTerminal: true)).IsDone);
        Assert.Equal(("a b", ""), (rig.Old.Bodies(Alice), rig.Old.Bodies("bob@example.org")));

        Assert.True((await rig.AskAsync(Restore with { File = copy }, isInTerminal: true)).IsDone);
        Assert.Equal("a b x", rig.Old.Bodies(Alice));
        Assert.Null(await ProblemAsync(rig));
    }

    [Fact]
    public async Task A_purge_deletes_no_file_but_the_hints_of_those_that_are_gone()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        var deleted = await rig.SetAsideAsync("x", SetAsideCauses.Deleted);
        File.Delete((await rig.SetAsideAsync("y")).Path);
        Assert.Null(await ProblemAsync(rig));
        var staying = await rig.SetAsideAsync("z");
        rig.Clock.Leap(TimeSpan.FromDays(400));

        await rig.DoAsync(new PurgeUserRequest { User = Alice });

        Assert.Equal((true, true), (File.Exists(deleted.Path), File.Exists(staying.Path)));
        Assert.EndsWith(staying.Name, Assert.Single(await rig.ExportAsync(Hints)).Key);
    }

    [Fact]
    public async Task The_list_shows_the_cause()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        await rig.SetAsideAsync("x", SetAsideCauses.Emptied);

        Assert.Matches("(?s)CAUSE.* emptied ", (await rig.AskAsync(new SetAsideRequest())).ToText());
    }

    private static async Task<string?> ProblemAsync(MoveRig rig) => (await rig.ProblemAsync("mail_set_aside"))?.Detail;
}
