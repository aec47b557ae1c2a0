using MailProxy.Operations.OldCopies;
using static MailProxy.Moves.Tests.MoveRig;

namespace MailProxy.Moves.Tests;

/// <summary>Two stores that have the same files, and folders that several users have.</summary>
public sealed class SharingTests
{
    private static readonly PurgeUserRequest Purge = new() { User = Alice };

    [Theory]
    [InlineData(Kind.Maildir)]
    [InlineData(Kind.Imap)]
    public async Task Stores_on_one_disk_are_neither_mirrored_nor_purged(Kind from)
    {
        await using var rig = await StartAsync(from, Kind.Maildir);
        rig.New.Disk = rig.Old.Disk;

        Assert.Contains("are not two copies", await rig.FailAsync(Move));
        Assert.Contains("are not two copies", await rig.FailAsync(Purge));

        Assert.Equal(["INBOX", "Work"], rig.Old.Disk[Alice].Folders.Keys);
        Assert.Equal(("a b", "w"), (rig.Old.Bodies(Alice), rig.Old.Bodies(Alice, "Work")));
    }

    [Fact]
    public async Task A_probe_that_shows_only_after_the_cache_time_is_found()
    {
        await using var rig = await StartAsync(Kind.Maildir, Kind.Maildir);
        rig.New.PutBack(rig.Old.Snapshot());
        rig.Clock.Skips = rig.NfsCacheTime = TimeSpan.FromSeconds(2.5);
        var fresh = rig.Clock.GetUtcNow() + rig.NfsCacheTime;
        rig.Network.Arriving += _ => rig.Old.Disk = rig.Clock.GetUtcNow() >= fresh ? rig.New.Disk : rig.Old.Disk;

        Assert.Contains("are not two copies", await rig.FailAsync(Move));

        Assert.DoesNotContain("new doveadm sync", rig.Network.Requests);
    }

    [Fact]
    public async Task A_purge_refuses_if_the_probe_shows_at_the_live_store_or_cannot_be_written()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        await rig.DoAsync(Move);

        rig.Old.RefusesNewFolders = true;
        Assert.Contains("no probe could show", await rig.FailAsync(Purge));
        (rig.New.Disk, rig.Old.RefusesNewFolders) = (rig.Old.Disk, false);
        Assert.Contains("are not two copies", await rig.FailAsync(Purge));

        Assert.Equal("a b", rig.Old.Bodies(Alice));
    }

    [Fact]
    public async Task Scripts_in_a_home_that_both_stores_have_are_not_purged()
    {
        await using var rig = await StartAsync(Kind.Imap, Kind.Mdbox);
        rig.New.ScriptDisk = rig.Old.Disk;
        GateTests.SetScript(rig.Old, "keep;");

        Assert.Contains("the Sieve scripts stay", await rig.DoAsync(Move with { Purge = true }));

        Assert.Equal(["main"], rig.Old.Disk[Alice].Scripts.Texts.Keys);
    }

    [Theory]
    [InlineData(Kind.Mdbox, Kind.Reference, "'Public' are not the user's own")]
    [InlineData(Kind.Mdbox, Kind.Maildir, "'Public' are not the user's own")]
    [InlineData(Kind.Imap, Kind.Reference, "Public/News stays")]
    public async Task A_public_folder_is_named_and_not_purged(Kind from, Kind to, string words)
    {
        await using var rig = await StartAsync(from, to);
        rig.Old.Deliver(MemoryStore.Public, "news", "Public/News");

        Assert.Contains(words, await rig.DoAsync(Move with { Purge = true }));

        Assert.Equal(("news", ""), (rig.Old.Bodies(MemoryStore.Public, "Public/News"), rig.Old.Bodies(Alice)));
    }

    [Theory, MemberData(nameof(GateTests.FromForeign), MemberType = typeof(GateTests))]
    public async Task A_shared_folder_is_named_and_stays_and_what_colleagues_add_comes_once(Kind from, Kind to)
    {
        const string Team = "Work/Team";
        await using var rig = await StartAsync(from, to);
        rig.Old.Deliver(Alice, "t", Team);
        rig.Old.Disk[Alice, Team] = rig.Old.Disk[Alice, Team] with { SharedWith = "bob@example.org" };
        var move = Move with { AcceptLoss = from == Kind.Imap || to == Kind.Reference ? ["rights"] : [] };
        Assert.Contains("Work/Team is shared with bob@example.org", await rig.DoAsync(move with { DryRun = true }));
        Assert.Contains("Work/Team is shared with bob@example.org", await rig.DoAsync(move));

        rig.Old.Deliver(Alice, "bobs", Team);
        Assert.Contains("Work/Team stays", (await rig.RunAsync(Purge, TestContext.Current.CancellationToken)).Output);
        Assert.Equal("t bobs", rig.New.Bodies(Alice, Team));
        rig.New.Expunge(Alice, 2, Team);
        rig.Old.Deliver(Alice, "more", Team);
        await rig.DoAsync(new MergeUserRequest { User = Alice, From = "old" });

        Assert.Equal(("", "t bobs more", "t more"), (rig.Old.Bodies(Alice), rig.Old.Bodies(Alice, Team), rig.New.Bodies(Alice, Team)));
    }
}
