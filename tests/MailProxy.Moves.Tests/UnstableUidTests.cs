using MailProxy.Operations.OldCopies;
using static MailProxy.Moves.Tests.MoveRig;

namespace MailProxy.Moves.Tests;

/// <summary>Old servers whose UIDs shift, or whose UIDVALIDITY changes. All messages here have the same size and date.</summary>
public sealed class UnstableUidTests
{
    [Theory]
    [InlineData(Kind.Reference, true)]
    [InlineData(Kind.Reference, false)]
    [InlineData(Kind.Mdbox, true)]
    public async Task Each_message_arrives_once_although_one_goes_and_one_comes(Kind to, bool settles)
    {
        await using var rig = await StartAsync(Kind.Imap, to);
        (rig.Old.LendsUids, rig.Old.ChangesUidValidity, rig.Old.SettlesAtSelect) = (true, settles, settles);
        rig.AtStep("confirming", () => Shift(rig));

        await rig.DoAsync(Move with { Purge = true });

        Assert.Equal(("b c", ""), (rig.New.Bodies(Alice), rig.Old.Bodies(Alice)));
    }

    [Fact]
    public async Task A_resumed_move_compares_what_the_earlier_command_has_pushed()
    {
        await using var rig = await StartAsync(Kind.Imap, Kind.Reference);
        rig.Old.LendsUids = true;
        await rig.InterruptAsync(Move, "new POST push/", "new POST push/");
        Shift(rig);

        await rig.ResumeAsync();

        Assert.Equal("b c", rig.New.Bodies(Alice));
    }

    [Fact]
    public async Task A_mirror_of_shifted_uids_is_refused_with_the_cause()
    {
        await using var rig = await StartAsync(Kind.Imap, Kind.Mdbox);
        rig.Old.LendsUids = true;
        rig.AtStep("confirming", () => Shift(rig));

        Assert.Contains("its UIDs or UIDVALIDITY change", await rig.FailAsync(Move with { Purge = true }));

        Assert.Equal(("old", "b c"), (await rig.WhereAsync(), rig.Old.Bodies(Alice)));
    }

    [Theory]
    [InlineData(Kind.Reference)]
    [InlineData(Kind.Mdbox)]
    public async Task A_uidvalidity_that_never_lasts_is_refused_before_the_hold(Kind to)
    {
        await using var rig = await StartAsync(Kind.Imap, to);
        rig.Old.ChangesUidValidity = true;

        var output = await rig.FailAsync(Move);

        Assert.Contains("the UIDVALIDITY of INBOX changes", output);
        Assert.DoesNotContain("on hold", output);
    }

    [Theory]
    [InlineData(Kind.Reference, false)]
    [InlineData(Kind.Reference, true)]
    [InlineData(Kind.Mdbox, false)]
    [InlineData(Kind.Mdbox, true)]
    public async Task A_change_after_the_last_pass_brings_only_the_late_message(Kind to, bool changesValidity)
    {
        await using var rig = await StartAsync(Kind.Imap, to);
        rig.AtStep("activating", () =>
        {
            (rig.Old.LendsUids, rig.Old.ChangesUidValidity) = (true, changesValidity);
            Shift(rig);
        });

        await rig.DoAsync(Move);
        Assert.Equal("a b c", rig.New.Bodies(Alice));
        await rig.DoAsync(new PurgeUserRequest { User = Alice });

        Assert.Equal(("a b c", "w", ""), (rig.New.Bodies(Alice), rig.New.Bodies(Alice, "Work"), rig.Old.Bodies(Alice)));
    }

    private static void Shift(MoveRig rig)
    {
        rig.Old.Expunge(Alice, 1);
        rig.Old.Deliver(Alice, "c");
    }
}
