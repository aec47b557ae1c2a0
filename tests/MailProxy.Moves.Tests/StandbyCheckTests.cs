using MailProxy.Operations.OldCopies;
using static MailProxy.Moves.Tests.MoveRig;

namespace MailProxy.Moves.Tests;

/// <summary>Alice has moved away from a Dovecot with a standby, and moves back.</summary>
public sealed class StandbyCheckTests
{
    private const string Remedy = "docs/standby.md#moving-a-user-back";

    [Theory]
    [InlineData("nothing", false)]
    [InlineData("purge", true)]
    [InlineData("late mail", true)]
    public async Task The_move_refuses_if_the_mirror_would_bring_back_what_the_copy_has_deleted(string change, bool isRefused)
    {
        await using var rig = await StartAsync(Kind.Maildir, Kind.Mdbox);
        await rig.DoAsync(Move);
        rig.New.Deliver(Alice, "c");
        if (change == "purge")
        {
            await rig.DoAsync(new PurgeUserRequest { User = Alice });
        }
        else if (change == "late mail")
        {
            rig.Old.Deliver(Alice, "late");
            await rig.DoAsync(new MergeUserRequest { User = Alice, From = "old" });
        }

        rig.Old.Meta["spread"] = "standby";
        await rig.RegisterAsync(rig.Old);

        var (exit, output) = await rig.RunAsync(Move with { Store = "old", DryRun = true }, TestContext.Current.CancellationToken);

        Assert.True(exit == (isRefused ? 1 : 0), output);
        Assert.Equal(isRefused, output.Contains(Remedy, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_folder_that_the_user_has_renamed_meanwhile_comes_back_under_its_new_name()
    {
        await using var rig = await MovedAndRenamedAsync(hasLateMail: false);

        await rig.DoAsync(Move with { Store = "old" });

        Assert.Equal("y z", rig.Old.Bodies(Alice, "Job"));
        Assert.False(rig.Old.Disk.Has(Alice, "Work"));
    }

    [Fact]
    public async Task The_move_refuses_if_a_renamed_folder_has_other_mail_under_the_same_uid()
    {
        await using var rig = await MovedAndRenamedAsync(hasLateMail: true);

        Assert.Contains(Remedy, await rig.FailAsync(Move with { Store = "old", DryRun = true }), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Two_messages_that_cannot_be_read_do_not_count_as_the_same()
    {
        await using var rig = await MovedAndRenamedAsync(hasLateMail: true);
        rig.Old.Damaged.Add("late");

        // After the search for damage, which would leave the message behind.
        rig.Network.Before("old UID FETCH", () => rig.New.Damaged.Add("z"));

        Assert.Contains(Remedy, await rig.FailAsync(Move with { Store = "old", DryRun = true, SkipDamaged = true }), StringComparison.Ordinal);
    }

    private static async Task<MoveRig> MovedAndRenamedAsync(bool hasLateMail)
    {
        var rig = await StartAsync(Kind.Maildir, Kind.Mdbox);
        rig.Old.Deliver(Alice, "y", "Work");
        await rig.DoAsync(Move);
        rig.New.Deliver(Alice, "z", "Work");
        rig.New.Expunge(Alice, 1, "Work");
        if (hasLateMail)
        {
            rig.Old.Deliver(Alice, "late", "Work");
            await rig.DoAsync(new MergeUserRequest { User = Alice, From = "old" });
        }

        rig.New.Disk[Alice, "Job"] = rig.New.Disk[Alice, "Work"];
        rig.New.Disk.Delete(Alice, "Work");
        rig.Old.Meta["spread"] = "standby";
        await rig.RegisterAsync(rig.Old);
        return rig;
    }
}
