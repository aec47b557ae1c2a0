using static MailProxy.Moves.Tests.MoveRig;

namespace MailProxy.Moves.Tests;

public sealed class InterruptionTests
{
    // The requests after which a store may be in another state.
    private static readonly string[] Changes =
        [" PUT ", " POST ", " DELETE ", " GET push", " doveadm sync", " doveadm kick", " CREATE ", " RENAME ", " APPEND ", " UID STORE ", " UID EXPUNGE "];

    [Theory, ClassData(typeof(Pairs))]
    public Task A_move_that_is_stopped_after_any_change_can_be_resumed(Kind from, Kind to) => AtEachChangeAsync(from, to, async rig =>
    {
        await rig.ResumeAsync();

        Assert.Equal(("new", "a b", "w"), (await rig.WhereAsync(), rig.New.Bodies(Alice), rig.New.Bodies(Alice, "Work")));
        Assert.Equal("", rig.Old.Bodies(Alice));
        Assert.True(rig.New.Admit(Alice));
    });

    [Theory, ClassData(typeof(Pairs))]
    public Task A_move_can_be_undone_until_the_new_store_serves(Kind from, Kind to) => AtEachChangeAsync(from, to, async rig =>
    {
        if (await rig.WhereAsync() == "new Finishing")
        {
            Assert.Contains("cannot be undone", await rig.FailAsync(Move with { Store = null, Abort = true }));
            await rig.ResumeAsync();
            return;
        }

        await rig.ResumeAsync(abort: true);

        Assert.Equal("old", await rig.WhereAsync());
        Assert.Null(rig.New.Disk[Alice].Stage);
        Assert.True(rig.Old.Deliver(Alice, "c"));
        await rig.DoAsync(Move);
        Assert.Equal("a b c", rig.New.Bodies(Alice));
    });

    [Fact]
    public async Task An_activation_that_arrives_during_the_undoing_makes_it_finish_the_move()
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        await rig.InterruptAsync(Move, "new POST activate");
        var stage = rig.New.Disk[Alice].Stage!;
        rig.Network.Before("new POST staged", () => ((MemoryReferenceStore)rig.New).Steps.Activate(Alice, new(stage.Move, stage.Hold!)));

        Assert.Contains("finished instead of undone", await rig.FailAsync(Move with { Store = null, Abort = true }));

        Assert.Equal(("new", "a b"), (await rig.WhereAsync(), rig.New.Bodies(Alice)));
        Assert.False(rig.Old.Admit(Alice));
    }

    [Fact]
    public async Task The_copy_at_a_dovecot_stays_and_is_marked_as_old()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        await rig.InterruptAsync(Move, "old doveadm kick");

        Assert.Contains("was not deleted there", await rig.ResumeAsync(abort: true));

        Assert.Equal("a b", rig.New.Bodies(Alice));
        Assert.True(rig.New.Disk.Has(Alice, OldCopy.Mark));
    }

    private static async Task AtEachChangeAsync(Kind from, Kind to, Func<MoveRig, Task> check)
    {
        await using var rig = await StartAsync(from, to);
        var (old, empty) = (rig.Old.Snapshot(), rig.New.Snapshot());
        await rig.DoAsync(Move with { Purge = true });

        // The date and the length of an APPEND differ from run to run.
        var requests = rig.Network.Requests.Select(request => request.Split('(')[0]).ToList();

        // Kept sessions end when the move is over.
        requests = requests[..(requests.FindLastIndex(request => !request.EndsWith(" LOGOUT", StringComparison.Ordinal)) + 1)];
        var changes = Enumerable.Range(0, requests.Count - 1).Where(index => Changes.Any(requests[index].Contains)).ToList();
        Assert.InRange(changes.Count, 4, 100);
        foreach (var index in changes)
        {
            rig.Old.PutBack(old);
            rig.New.PutBack(empty);
            await rig.PutAsync($"users/{Alice}", "old");
            await rig.InterruptAsync(Move with { Purge = true }, [.. requests.Take(index + 2)]);
            await check(rig);
        }
    }
}
