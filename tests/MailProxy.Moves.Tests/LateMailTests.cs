using static MailProxy.Moves.Tests.MoveRig;

namespace MailProxy.Moves.Tests;

/// <summary>Mail that reaches the old store past the proxies, after the last pass.</summary>
public sealed class LateMailTests
{
    [Theory]
    [InlineData(Kind.Mdbox, Kind.Maildir, false)]
    [InlineData(Kind.Mdbox, Kind.Maildir, true)]
    [InlineData(Kind.Imap, Kind.Reference, false)]
    [InlineData(Kind.Imap, Kind.Reference, true)]
    public async Task Late_mail_goes_to_its_folder_or_else_to_the_inbox(Kind from, Kind to, bool purge)
    {
        await using var rig = await StartAsync(from, to);
        rig.AtStep("activating", () =>
        {
            rig.Old.Deliver(Alice, "late", "Work");
            rig.Old.Flag(Alice, 2, @"\Flagged", "Work");
            rig.Old.Deliver(Alice, "stray", "Unknown");
        });

        Assert.Contains("2 messages that reached old late", await rig.DoAsync(Move with { Purge = purge }));

        Assert.Equal(("a b stray", "w late"), (rig.New.Bodies(Alice), rig.New.Bodies(Alice, "Work")));
        Assert.Equal(@"\Flagged", rig.New.Disk[Alice, "Work"].Messages[2].Flags);
    }

    [Fact]
    public async Task A_resumed_move_appends_each_late_message_once_even_if_two_are_alike()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        rig.AtStep("activating", () => Assert.True(rig.Old.Deliver(Alice, "late") && rig.Old.Deliver(Alice, "late")));
        await rig.InterruptAsync(Move, "new APPEND", "new APPEND");
        Assert.Equal("a b late", rig.New.Bodies(Alice));

        await rig.ResumeAsync();

        Assert.Equal("a b late late", rig.New.Bodies(Alice));
    }

    [Theory]
    [InlineData(Kind.Reference)]
    [InlineData(Kind.Mdbox)]
    public async Task A_reference_store_that_took_mail_after_the_last_pass_is_copied_again_and_then_refuses(Kind to)
    {
        await using var rig = await StartAsync(Kind.Reference, to);
        rig.Clock.Skips = TimeSpan.FromSeconds(1);
        rig.AtStep("fencing", () =>
        {
            rig.Old.Restart();
            rig.Old.Deliver(Alice, "late");
        });

        Assert.Contains("trying again", await rig.DoAsync(Move));

        Assert.Equal("a b late", rig.New.Bodies(Alice));
        Assert.False(rig.Old.Deliver(Alice, "later"));
    }
}
