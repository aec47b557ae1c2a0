using MailProxy.Moves.ForeignStores;
using static MailProxy.Moves.Tests.MoveRig;

namespace MailProxy.Moves.Tests;

public sealed class PurgeTests
{
    private static readonly UserScripts Script = new(UserScripts.None.Texts.Add("main", "keep;"), "main");

    [Theory, ClassData(typeof(Pairs))]
    public async Task A_purge_deletes_the_mail_and_scripts_of_this_user_only(Kind from, Kind to)
    {
        await using var rig = await StartAsync(from, to);
        rig.Old.Disk[Alice] = rig.Old.Disk[Alice] with { Scripts = Script };
        rig.Old.Deliver("bob@example.org", "his");

        await rig.DoAsync(Move with { Purge = true });

        Assert.Equal(("", "a b", "his"), (rig.Old.Bodies(Alice), rig.New.Bodies(Alice), rig.Old.Bodies("bob@example.org")));
        Assert.False(rig.Old.Disk.Has(Alice, "Work"));
        Assert.Empty(rig.Old.Disk[Alice].Scripts.Texts);
        Assert.Equal(from != Kind.Reference, rig.Old.Disk.Has(Alice, OldCopy.Mark));
        Assert.Equal(rig.Old is MemoryDovecot, rig.Network.Requests.Contains("old doveadm purge"));
    }

    [Theory]
    [InlineData("old SELECT \"Work")]
    [InlineData("old RENAME")]
    public async Task Mail_that_comes_during_the_purge_stays_and_is_named(string request)
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        rig.Network.Before(request, () => rig.Old.Deliver(Alice, "now", "Work"));

        var (_, output) = await rig.RunAsync(Move with { Purge = true }, TestContext.Current.CancellationToken);

        Assert.Contains("mail that came just now is still in Work", output);
        Assert.EndsWith("now", rig.Old.Bodies(Alice, "Work"));
    }

    [Theory]
    [InlineData(Kind.Imap)]
    [InlineData(Kind.Reference)]
    public async Task A_script_that_the_new_store_has_refused_stays_or_is_set_aside(Kind from)
    {
        await using var rig = await StartAsync(from, Kind.Mdbox);
        rig.Old.Disk[Alice] = rig.Old.Disk[Alice] with { Scripts = Script };
        rig.New.ScriptProblem = _ => "It is not allowed.";

        Assert.Contains("--accept-loss scripts", await rig.FailAsync(Move with { Purge = true }));
        var (_, output) = await rig.RunAsync(Move with { Purge = true, AcceptLoss = ["scripts"] }, TestContext.Current.CancellationToken);

        if (from == Kind.Reference)
        {
            var file = Assert.Single((await Commands.RigCommands.AskAsync(rig, new Operations.OldCopies.SetAsideRequest())).Files);
            Assert.Equal((1, true), (file.Scripts, file.IsDoubtful));
        }
        else
        {
            Assert.Contains("new does not show its Sieve script 'main'", output);
            Assert.Equal(Script.Texts, rig.Old.Disk[Alice].Scripts.Texts);
        }

        Assert.Equal("a b", rig.New.Bodies(Alice));
    }

    [Theory]
    [InlineData(Kind.Mdbox, Kind.Mdbox, "old CREATE")]
    [InlineData(Kind.Imap, Kind.Reference, "old CREATE")]
    [InlineData(Kind.Reference, Kind.Mdbox, "old POST left-behind")]
    public async Task A_resumed_move_does_not_purge_what_the_new_store_has_lost(Kind from, Kind to, string request)
    {
        await using var rig = await StartAsync(from, to);
        var empty = rig.New.Snapshot();
        await rig.InterruptAsync(Move with { Purge = true }, request);
        rig.New.PutBack(empty);

        var (_, output) = await rig.RunAsync(Move with { Store = null, Resume = true }, TestContext.Current.CancellationToken);

        Assert.Contains("is recorded at step finishing, but new does not", output);
        Assert.Equal(("a b", "w"), (rig.Old.Bodies(Alice), rig.Old.Bodies(Alice, "Work")));
    }
}
