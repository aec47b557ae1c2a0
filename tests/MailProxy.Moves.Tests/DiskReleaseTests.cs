using MailProxy.Moves.OldCopies;
using MailProxy.Moves.Tests.Commands;
using MailProxy.Operations.OldCopies;
using static MailProxy.Moves.Tests.MoveRig;

namespace MailProxy.Moves.Tests;

/// <summary><c>stores remove</c> agrees only if the store has no last copy.</summary>
public sealed class DiskReleaseTests
{
    public static TheoryData<Kind, Kind> Ways =>
        new() { { Kind.Mdbox, Kind.Maildir }, { Kind.Imap, Kind.Mdbox }, { Kind.Reference, Kind.Mdbox }, { Kind.Reference, Kind.Reference } };

    [Theory, MemberData(nameof(Ways))]
    public async Task Mail_that_is_live_or_deleted_does_not_keep_the_store(Kind from, Kind to)
    {
        await using var rig = await MoveAsync(from, to);
        rig.New.Expunge(Alice, 1);

        Assert.Null(await FindObstacleAsync(rig));

        Assert.Equal("a b", rig.Old.Bodies(Alice));
    }

    [Theory, MemberData(nameof(Ways))]
    public async Task A_folder_that_the_live_store_lacks_keeps_it_until_a_purge_has_set_that_aside(Kind from, Kind to)
    {
        await using var rig = await MoveAsync(from, to);
        rig.New.Disk.Delete(Alice, "Work");

        Assert.Contains($"mailproxy user purge {Alice} --from old", await FindObstacleAsync(rig));

        await rig.DoAsync(new PurgeUserRequest { User = Alice, From = "old" });

        // A reference store has that file on its own disk.
        Assert.Matches(from == Kind.Reference ? "old keeps 1 set-aside files" : "^$", await FindObstacleAsync(rig) ?? "");
    }

    [Theory, InlineData(Kind.Mdbox), InlineData(Kind.Imap)]
    public async Task Late_mail_keeps_it(Kind from)
    {
        await using var rig = await MoveAsync(from, Kind.Mdbox);
        rig.Old.Deliver(Alice, "late");

        Assert.Contains($"mailproxy user merge {Alice} --from old", await FindObstacleAsync(rig));
    }

    [Fact]
    public async Task Mail_that_the_live_store_cannot_read_keeps_it()
    {
        await using var rig = await MoveAsync(Kind.Mdbox, Kind.Mdbox);
        rig.New.Damaged.Add("w");

        Assert.Contains(Alice, await FindObstacleAsync(rig));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_script_without_any_mail_keeps_it(bool hasPort)
    {
        await using var rig = await MoveAsync(Kind.Mdbox, Kind.Mdbox);
        rig.Old.PutBack(new MemoryDisk().Users);
        GateTests.SetScript(rig.Old, "keep;");
        if (!hasPort)
        {
            rig.Old.Meta.Remove("sieve");
            await rig.RegisterAsync(rig.Old);
        }

        Assert.Contains("Only old has 1 messages, scripts or folders", await FindObstacleAsync(rig));

        GateTests.SetScript(rig.New, "keep;");
        Assert.Null(await FindObstacleAsync(rig));
    }

    [Fact]
    public async Task A_disk_that_both_stores_have_keeps_it()
    {
        await using var rig = await MoveAsync(Kind.Mdbox, Kind.Mdbox);
        rig.New.Disk = rig.Old.Disk;

        Assert.Contains("are not two copies", await FindObstacleAsync(rig));
    }

    [Fact]
    public async Task Without_any_list_of_users_it_needs_a_file()
    {
        await using var rig = await MoveAsync(Kind.Imap, Kind.Mdbox);
        using var folder = new Testing.TempDirectory();
        await File.WriteAllTextAsync(folder.File("users"), Alice, RigCommands.Stop);
        rig.Users.Listed = null;

        Assert.Contains("Give --users FILE", await FindObstacleAsync(rig));

        Assert.Null(await FindObstacleAsync(rig, folder.File("users")));
    }

    private static async Task<MoveRig> MoveAsync(Kind from, Kind to)
    {
        var rig = await StartAsync(from, to);
        rig.Users.Listed = [Alice];
        await rig.DoAsync(Move);
        await rig.PutAsync("stores/old", "offline");
        return rig;
    }

    private static async Task<string?> FindObstacleAsync(MoveRig rig, string? users = null)
    {
        await using var context = rig.Open();
        await context.StartAsync(RigCommands.Stop);
        using var notes = new StringWriter();
        var obstacles = await new DiskRelease(context, context.NodeOf("old")!, notes).FindObstaclesAsync(users, RigCommands.Stop);
        return obstacles.Count == 0 ? null : $"{notes}{string.Join(' ', obstacles)}";
    }
}
