using MailProxy.Operations.Moving;
using MailProxy.Operations.OldCopies;
using static MailProxy.Moves.Tests.MoveRig;

namespace MailProxy.Moves.Tests;

/// <summary>Commands that delete a copy at a reference store.</summary>
public sealed class ReferenceOldCopyTests
{
    private const string Merge = $"mailproxy user merge {Alice} --from old --all";

    private static readonly PurgeUserRequest Purge = new() { User = Alice, From = "old" };

    [Theory]
    [InlineData(Kind.Reference)]
    [InlineData(Kind.Mdbox)]
    public async Task The_last_copy_is_neither_purged_nor_replaced_until_it_is_merged(Kind to)
    {
        await using var rig = await StartAsync(Kind.Reference, to);
        var empty = rig.New.Snapshot();
        await rig.DoAsync(Move);
        rig.New.PutBack(empty);
        rig.New.Deliver(Alice, "c");

        Assert.Contains(Merge, await rig.FailAsync(Purge));
        Assert.Contains(Merge, await rig.FailAsync(Move with { Store = "old" }));
        Assert.DoesNotContain("new PUT hold", rig.Network.Requests);

        await rig.DoAsync(new MergeUserRequest { User = Alice, From = "old", All = true });
        await rig.DoAsync(Move with { Store = "old" });
        Assert.Equal(("c a b", "w"), (rig.Old.Bodies(Alice), rig.Old.Bodies(Alice, "Work")));
        Assert.Empty(Reference(rig.Old).SetAside);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task What_the_user_has_deleted_is_set_aside_and_can_be_restored(bool movesBack)
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        await rig.DoAsync(Move);
        rig.New.Expunge(Alice, 1);

        var output = await rig.DoAsync(movesBack ? Move with { Store = "old" } : Purge);

        Assert.Contains("are set aside in", output);
        Assert.DoesNotContain("until you decide", output);
        await rig.DoAsync(new RestoreSetAsideRequest { User = Alice });
        Assert.Equal("b a", (movesBack ? rig.Old : rig.New).Bodies(Alice));
    }

    [Fact]
    public async Task A_copy_that_is_lost_just_after_its_comparison_does_not_become_the_mailbox()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Reference);
        var empty = rig.New.Snapshot();
        var ends = 0;
        rig.AtStep("freezing", () => rig.Network.Arriving += request =>
        {
            if (request == "new POST push" && ++ends == 2)
            {
                rig.New.PutBack(empty);
            }
        });

        await rig.RunAsync(Move, TestContext.Current.CancellationToken);

        Assert.InRange(ends, 2, int.MaxValue);
        Assert.Equal("a b", (await rig.WhereAsync() == "old" ? rig.Old : rig.New).Bodies(Alice));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task What_a_purged_source_lacks_does_not_count_as_deleted_by_the_user(bool isFenced)
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Reference);
        if (isFenced)
        {
            await rig.DoAsync(Move);
            await rig.DoAsync(Move with { Store = "old" });
        }

        var earlier = rig.New.Snapshot();
        rig.AtStep("freezing", () => earlier = isFenced ? earlier : rig.New.Snapshot());
        await rig.DoAsync(Move with { Purge = true });
        rig.New.PutBack(earlier);
        await rig.PutAsync($"users/{Alice}", "old");

        await rig.DoAsync(Move);

        var file = Assert.Single((await Commands.RigCommands.AskAsync(rig, new SetAsideRequest())).Files);
        Assert.Equal((3, true), (file.Messages, file.IsDoubtful));
    }

    [Fact]
    public async Task Nothing_is_purged_if_both_stores_show_one_disk()
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        await rig.DoAsync(Move);
        rig.New.Disk = rig.Old.Disk;

        await rig.FailAsync(Purge);

        Assert.Equal("a b", rig.Old.Bodies(Alice));
    }

    [Fact]
    public async Task Nothing_is_purged_at_a_store_that_has_lost_its_fence()
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        var before = rig.Old.Snapshot();
        await rig.DoAsync(Move);
        rig.Old.PutBack(before);

        Assert.Contains(Merge, await rig.FailAsync(Purge));
        Assert.Equal("a b", rig.Old.Bodies(Alice));
    }

    [Fact]
    public async Task An_undo_without_proof_leaves_the_staged_copy()
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        rig.Network.Before("old PUT hold", () => rig.Old.IsDown = true);

        await rig.FailAsync(Move);

        Assert.True(Reference(rig.New).Gate.Describe(Alice).HasStagedMail);
        rig.Old.IsDown = false;
        await rig.ResumeAsync(abort: true);
        Assert.Equal(("old", false), (await rig.WhereAsync(), Reference(rig.New).Gate.Describe(Alice).HasStagedMail));
    }

    [Theory]
    [InlineData(Kind.Reference)]
    [InlineData(Kind.Mdbox)]
    public async Task A_store_without_a_gate_keeps_its_old_copy(Kind to)
    {
        await using var rig = await StartAsync(Kind.Reference, to);
        await rig.DoAsync(Move);
        rig.New.Expunge(Alice, 1);
        Reference(rig.Old).HasGate = false;

        Assert.Contains("upgrade it first", await rig.FailAsync(Move with { Store = "old", DryRun = true }));
        Assert.Contains("upgrade it first", await rig.FailAsync(Move with { Store = "old" }));
        Assert.Contains("upgrade it first", await rig.FailAsync(Purge));

        Assert.Equal(("new", "a b"), (await rig.WhereAsync(), rig.Old.Bodies(Alice)));
    }

    [Theory]
    [InlineData("old POST pull")]
    [InlineData("old POST activate")]
    public async Task A_resumed_move_replaces_no_old_copy_at_a_store_without_a_gate(string request)
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        await rig.DoAsync(Move);
        rig.New.Expunge(Alice, 1);
        await rig.InterruptAsync(Move with { Store = "old" }, request);
        Reference(rig.Old).HasGate = false;
        rig.Clock.Skips = new MoveTimes().Retry;

        Assert.Contains("upgrade it first", await rig.FailAsync(new MoveUserRequest { User = Alice, Resume = true }));

        Assert.Equal("a b", rig.Old.Bodies(Alice));
    }

    private static MemoryReferenceStore Reference(MemoryStore store) => (MemoryReferenceStore)store;
}
