using static MailProxy.Moves.Tests.MoveRig;

namespace MailProxy.Moves.Tests;

/// <summary>A move carries what a user sees beside the messages, or refuses.</summary>
public sealed class WholeMailboxTests
{
    [Theory]
    [InlineData(Kind.Imap, Kind.Reference)]
    [InlineData(Kind.Mdbox, Kind.Mdbox)]
    public async Task Mail_in_a_namespace_that_list_leaves_out_stops_the_move(Kind from, Kind to)
    {
        await using var rig = await StartAsync(from, to);
        rig.Old.UnlistedPrefix = "Archive/";
        await rig.DoAsync(Move with { DryRun = true });
        rig.Old.Deliver(Alice, "taxes", "Archive/2019");

        Assert.Contains("a second personal namespace, 'Archive/'", await rig.FailAsync(Move));

        Assert.Equal("old", await rig.WhereAsync());
    }

    [Theory, InlineData(Kind.Imap), InlineData(Kind.Mdbox)]
    public async Task A_folder_may_be_renamed_before_the_pass_has_reached_it(Kind from)
    {
        await using var rig = await StartAsync(from, Kind.Reference);
        rig.Before(["new POST"], () =>
        {
            rig.Old.Disk[Alice, "Done"] = rig.Old.Disk[Alice, "Work"];
            rig.Old.Disk.Delete(Alice, "Work");
        });

        await rig.DoAsync(Move);

        Assert.Equal(("a b", "w"), (rig.New.Bodies(Alice), rig.New.Bodies(Alice, "Done")));
    }

    [Fact]
    public async Task A_user_may_delete_each_message_between_its_listing_and_its_reading()
    {
        await using var rig = await StartAsync(Kind.Imap, Kind.Mdbox);
        Array.ForEach(["x", "y", "z"], body => rig.Old.Deliver(Alice, body, "Work"));
        var isInWork = false;
        rig.Before(["new doveadm sync"], () => rig.Network.Arriving += request =>
        {
            isInWork = request.StartsWith("old EXAMINE", StringComparison.Ordinal) ? request.Contains("Work", StringComparison.Ordinal) : isInWork;
            var isRead = request.StartsWith("old UID FETCH", StringComparison.Ordinal) && request.Contains("BODY.PEEK[]", StringComparison.Ordinal);
            if (isInWork && isRead && rig.Old.Disk[Alice, "Work"].Messages is { Count: > 2 } messages)
            {
                rig.Old.Expunge(Alice, messages.Keys.Last(), "Work");
            }
        });

        await rig.DoAsync(Move);

        Assert.Equal("w x", rig.New.Bodies(Alice, "Work"));
    }

    [Theory, InlineData(Kind.Mdbox), InlineData(Kind.Reference)]
    public async Task Mail_that_pop3_has_deleted_comes_again_only_if_the_operator_accepts_that(Kind to)
    {
        await using var rig = await StartAsync(Kind.Mdbox, to);
        rig.Old.Pop3DeletedFlag = "$POP3Deleted";
        rig.Old.Flag(Alice, 1, "$POP3Deleted");

        Assert.Matches("POP3 at new would show 1 messages that old hides.*--accept-new-uidls", await rig.FailAsync(Move));

        await rig.DoAsync(Move with { AcceptNewUidls = true });
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Scripts_that_cannot_be_set_aside_are_replaced_only_if_the_operator_accepts_that(bool isListed)
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        rig.New.Meta.Remove("sieve");
        await rig.RegisterAsync(rig.New);
        await rig.DoAsync(Move with { DryRun = true });
        GateTests.SetScript(rig.New, "keep;");
        ((MemoryDovecot)rig.New).Forbidden = isListed ? [] : ["sieveList"];

        Assert.Contains("Register its port sieve. To move anyway, add --accept-loss scripts", await rig.FailAsync(Move));
        Assert.Single(rig.New.Disk[Alice].Scripts.Texts);

        await rig.DoAsync(Move with { AcceptLoss = ["scripts"] });
    }

    [Fact]
    public async Task A_revoked_right_does_not_return_unless_the_operator_accepts_that()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        var back = Move with { Store = "old" };
        rig.Old.Disk[Alice, "Work"] = rig.Old.Disk[Alice, "Work"] with { SharedWith = "bob@example.org" };
        await rig.DoAsync(Move);
        Assert.Equal("bob@example.org", rig.New.Disk[Alice, "Work"].SharedWith);
        rig.New.Disk[Alice, "Work"] = rig.New.Disk[Alice, "Work"] with { SharedWith = null };

        rig.Old.RefusesRights = true;
        Assert.Matches("old does not take the rights of Work .* --accept-loss rights", await rig.FailAsync(back));
        rig.Old.RefusesRights = false;
        await rig.DoAsync(back);

        Assert.Null(rig.Old.Disk[Alice, "Work"].SharedWith);
    }

    [Fact]
    public async Task A_right_does_not_return_with_a_move_back_from_a_reference_store()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Reference);
        rig.Old.Disk[Alice, "Work"] = rig.Old.Disk[Alice, "Work"] with { SharedWith = "bob@example.org" };
        Assert.Contains("--accept-loss rights", await rig.FailAsync(Move));
        await rig.DoAsync(Move with { AcceptLoss = ["rights"] });

        await rig.DoAsync(Move with { Store = "old" });

        Assert.Null(rig.Old.Disk[Alice, "Work"].SharedWith);
    }

    [Theory, InlineData(Kind.Mdbox, Kind.Reference), InlineData(Kind.Imap, Kind.Mdbox)]
    public async Task A_right_that_is_given_during_the_copy_counts_too(Kind from, Kind to)
    {
        await using var rig = await StartAsync(from, to);
        rig.AtStep("confirming", () => rig.Old.Disk[Alice, "Work"] = rig.Old.Disk[Alice, "Work"] with { SharedWith = "bob@example.org" });

        Assert.Contains("--accept-loss rights", await rig.FailAsync(Move));

        Assert.Equal("old", await rig.WhereAsync());
    }

    [Fact]
    public async Task Scripts_of_a_dovecot_without_their_port_stay_behind_only_if_the_operator_accepts_that()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Reference);
        rig.Old.Meta.Remove("sieve");
        await rig.RegisterAsync(rig.Old);
        await rig.DoAsync(Move with { DryRun = true });
        GateTests.SetScript(rig.Old, "keep;");

        Assert.Contains("Register its port sieve. To move anyway, add --accept-loss scripts", await rig.FailAsync(Move));

        await rig.DoAsync(Move with { AcceptLoss = ["scripts"] });
    }

    [Fact]
    public async Task The_probe_of_another_move_does_not_make_a_server_suspect()
    {
        await using var rig = await StartAsync(Kind.Imap, Kind.Reference);
        rig.Old.Disk.Delete(Alice, "Work");
        rig.Before(["old CREATE"], () => rig.Old.Open("proxy", "MailProxy-probe"));

        await rig.DoAsync(Move);

        Assert.True(rig.Old.Disk.Has("proxy", "MailProxy-probe"));
    }

    [Fact]
    public async Task Subscriptions_that_the_last_pass_has_got_wrong_are_corrected()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        rig.Old.Disk[Alice] = rig.Old.Disk[Alice] with { Subscriptions = ["Work"] };
        rig.Before(["old doveadm kick", "new doveadm sync", "new "], () => rig.New.Disk[Alice] = rig.New.Disk[Alice] with { Subscriptions = ["Gone"] });

        await rig.DoAsync(Move);

        Assert.Equal(["Work"], rig.New.Disk[Alice].Subscriptions);
    }
}
