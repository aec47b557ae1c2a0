using MailProxy.Moves.OldCopies;
using MailProxy.Operations;
using MailProxy.Operations.OldCopies;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using static MailProxy.Moves.Tests.Commands.RigCommands;
using static MailProxy.Moves.Tests.MoveRig;
using static MailProxy.MoveApi.SetAsideCauses;

namespace MailProxy.Moves.Tests.Commands;

public sealed class SetAsideDeleteTests
{
    private const string Bob = "bob@example.org";
    private const string Hints = "plans/.set-aside";

    private static readonly DeleteSetAsideRequest OfAlice = new() { User = Alice };

    [Theory]
    [InlineData(Alice, null, false, "bob-old bob-new")]
    [InlineData(null, "30d", false, "alice-new bob-new")]
    [InlineData(Alice, "30d", false, "bob-old alice-new bob-new")]
    [InlineData(null, "0d", false, "")]
    [InlineData(null, null, true, "bob-old alice-new bob-new")]
    [InlineData("carol@example.org", "0d", false, "alice-old bob-old alice-new bob-new")]
    public async Task A_file_goes_if_it_fits_each_selector(string? user, string? age, bool isByName, string staying)
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        List<(string Name, SetAsideFile File)> files = [];
        files.Add(("alice-old", await rig.SetAsideAsync("x", Deleted)));
        files.Add(("bob-old", await rig.SetAsideAsync("x", Verified, Bob)));
        rig.Clock.Leap(TimeSpan.FromDays(30));
        files.Add(("alice-new", await rig.SetAsideAsync("x", Deleted)));
        files.Add(("bob-new", await rig.SetAsideAsync("x", Deleted, Bob)));
        var request = new DeleteSetAsideRequest { User = user, OlderThan = age, File = isByName ? files[0].File.Name : null };

        var foretold = await rig.AskAsync(request with { DryRun = true });
        Assert.All(files, one => Assert.True(File.Exists(one.File.Path)));
        var answer = await rig.AskAsync(request);

        var left = files.Where(one => File.Exists(one.File.Path)).Select(one => one.Name).ToList();
        Assert.Equal((0, staying), (answer.ExitCode, string.Join(' ', left)));
        Assert.Equal(foretold.Deleted, answer.Deleted);
        Assert.Equal(2 * left.Count, System.IO.Directory.GetFiles(rig.SetAsideFolder).Length);
    }

    [Fact]
    public async Task Without_a_selector_or_with_a_wrong_name_nothing_goes()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        var file = await rig.SetAsideAsync("x", Deleted);

        await Assert.ThrowsAsync<OperationException>(() => rig.AskAsync(new DeleteSetAsideRequest { Force = true }));
        await Assert.ThrowsAsync<OperationException>(() => rig.AskAsync(OfAlice with { File = "other.tar" }));
        await Assert.ThrowsAsync<OperationException>(() => rig.AskAsync(OfAlice with { User = Bob, File = file.Name }));

        Assert.True(File.Exists(file.Path));
    }

    [Theory]
    [InlineData(Unexplained)]
    [InlineData(Emptied)]
    [InlineData(Unverified)]
    [InlineData("of-a-newer-version")]
    public async Task A_doubtful_file_needs_force_or_a_restore_and_its_hint_goes_with_it(string cause)
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        var (restored, forced) = (await rig.SetAsideAsync("x", cause), await rig.SetAsideAsync("y", cause));

        var refusal = await rig.AskAsync(OfAlice);
        Assert.Equal((1, 0), (refusal.ExitCode, refusal.Deleted.Count));
        Assert.Contains($"mailproxy set-aside restore {Alice} --file {restored.Name}", refusal.ToText());
        Assert.EndsWith($"mailproxy set-aside delete {Alice} --force", refusal.ToText());

        await rig.DoAsync(new RestoreSetAsideRequest { User = Alice, File = restored.Name });
        Assert.Equal(restored.Name, Assert.Single((await rig.AskAsync(OfAlice)).Deleted).Name);
        Assert.EndsWith(forced.Name, Assert.Single(await rig.ExportAsync(Hints)).Key);

        await rig.DoAsync(OfAlice with { Force = true });
        Assert.Empty(System.IO.Directory.GetFiles(rig.SetAsideFolder));
        Assert.Empty(await rig.ExportAsync(Hints));
    }

    [Fact]
    public async Task No_restore_is_advised_for_a_closed_account()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        rig.Users.Known = [Alice];
        await rig.SetAsideAsync("x", Unexplained, Bob);
        var request = new DeleteSetAsideRequest { User = Bob };

        Assert.DoesNotContain("restore", (await rig.AskAsync(request)).ToText());
        Assert.Single((await rig.AskAsync(request with { Force = true })).Deleted);
    }

    [Fact]
    public async Task An_unverified_file_stays_and_is_no_problem_while_the_users_mail_is_locked()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        await using var context = rig.Open();
        var file = await rig.SetAsideAsync("x", Unverified);
        await using (await context.Moves.Locks.TakeAsync(Alice, "bob", TextWriter.Null, Stop))
        {
            var answer = await rig.AskAsync(OfAlice with { Force = true });

            Assert.Equal((KeptReasons.InUse, true), (Assert.Single(answer.Kept).Reason, File.Exists(file.Path)));
            Assert.DoesNotContain("--force", (await rig.AskAsync(OfAlice)).ToText());
            Assert.Null(await rig.ProblemAsync("set_aside_unverified"));
            Assert.Null(await rig.ProblemAsync("mail_set_aside"));
        }

        Assert.Contains($"mailproxy user purge {Alice}", (await rig.ProblemAsync("set_aside_unverified"))!.Detail);
    }

    [Fact]
    public async Task An_unverified_file_stays_while_the_users_move_is_unfinished()
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        var file = await rig.SetAsideAsync("x", Unverified);
        await rig.InterruptAsync(Move, "old PUT hold");

        var answer = await rig.AskAsync(OfAlice with { Force = true });

        Assert.Equal((KeptReasons.InUse, true), (Assert.Single(answer.Kept).Reason, File.Exists(file.Path)));
        Assert.Contains($"mailproxy user move {Alice} --resume", (await rig.ProblemAsync("set_aside_unverified"))!.Detail);
    }

    [Fact]
    public async Task A_file_of_another_machine_is_named_and_keeps_its_hint()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        await using var context = rig.Open();
        var file = await rig.SetAsideAsync("x");
        await context.Routes.SetAside.WriteAsync(file with { Name = "far.tar", Machine = "other" }, Stop);

        var answer = await rig.AskAsync(new DeleteSetAsideRequest { File = "far.tar", Force = true });

        Assert.Equal((1, KeptReasons.Elsewhere), (answer.ExitCode, Assert.Single(answer.Kept).Reason));
        Assert.Contains("Run this command on other", answer.ToText());
        Assert.Equal((true, 2), (File.Exists(file.Path), (await rig.ExportAsync(Hints)).Count));
    }

    [Fact]
    public async Task A_reference_store_deletes_its_file_unless_it_is_down()
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        var store = await SetAsideAtStoreAsync(rig);

        store.IsDown = true;
        var silent = await rig.AskAsync(OfAlice);

        Assert.Equal(1, silent.ExitCode);
        Assert.Contains("The files of old are not known", silent.ToText());
        store.IsDown = false;
        Assert.Single((await rig.AskAsync(OfAlice)).Deleted);
        Assert.Empty(store.SetAside);
    }

    [Fact]
    public async Task The_schedule_deletes_old_files_here_and_at_stores_but_no_doubtful_one()
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        var store = await SetAsideAtStoreAsync(rig);
        var old = await rig.SetAsideAsync("x", Deleted);
        List<SetAsideFile> staying = [await rig.SetAsideAsync("x", Emptied), await rig.SetAsideAsync("x"), await rig.SetAsideAsync("x", Unverified)];
        rig.Clock.Leap(TimeSpan.FromDays(365));
        staying.Add(await rig.SetAsideAsync("x", Deleted));
        var keep = TimeSpan.Zero;
        var watch = new SetAsideWatch(notes => rig.Call(notes).Cluster, () => keep, NullLogger.Instance, rig.Clock);

        await watch.TidyAsync(Stop);
        Assert.Equal((true, 1), (File.Exists(old.Path), store.SetAside.Count()));

        keep = TimeSpan.FromDays(30);
        await watch.TidyAsync(Stop);
        Assert.Equal((false, 0), (File.Exists(old.Path), store.SetAside.Count()));
        Assert.All(staying, file => Assert.True(File.Exists(file.Path)));
    }

    [Fact]
    public async Task A_node_looks_again_for_files_that_have_become_old()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        var file = await rig.SetAsideAsync("x", Deleted);
        using var stop = new CancellationTokenSource();
        var keep = TimeSpan.FromDays(30);
        var watching = new SetAsideWatch(notes => rig.Call(notes).Cluster, () => keep, NullLogger.Instance, rig.Clock).RunAsync(stop.Token);
        Assert.True(File.Exists(file.Path));

        rig.Clock.Leap(keep);
        await Eventually.TrueAsync(() => !File.Exists(file.Path), between: () => rig.Clock.Advance(TimeSpan.FromHours(1)));

        await stop.CancelAsync();
        await watching;
    }

    [Fact]
    public async Task Emptied_mailboxes_are_a_problem_from_the_fifth_user_of_a_store()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        foreach (var name in new[] { "ann", "ann", "bea", "cat", "dan" })
        {
            await rig.SetAsideAsync("x", Emptied, $"{name}@example.org");
        }

        Assert.Null(await rig.ProblemAsync("mailboxes_emptied"));
        await rig.SetAsideAsync("x", Emptied);

        Assert.Equal("new", (await rig.ProblemAsync("mailboxes_emptied"))?.Subject);
        Assert.Null(await rig.ProblemAsync("mail_set_aside"));
        await rig.DoAsync(new RestoreSetAsideRequest { User = Alice });
        Assert.Null(await rig.ProblemAsync("mailboxes_emptied"));
    }

    private static async Task<MemoryReferenceStore> SetAsideAtStoreAsync(MoveRig rig)
    {
        await rig.DoAsync(Move);
        rig.New.Expunge(Alice, 1);
        await rig.DoAsync(new PurgeUserRequest { User = Alice });
        return (MemoryReferenceStore)rig.Old;
    }
}
