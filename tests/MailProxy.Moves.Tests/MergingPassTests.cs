using MailProxy.Moves.Tests.Commands;
using MailProxy.Operations.OldCopies;
using MailProxy.Operations.Users;
using static MailProxy.Moves.Tests.MoveRig;

namespace MailProxy.Moves.Tests;

/// <summary>A pass at a Dovecot only merges. The move does the rest, and deletes only what it has saved.</summary>
public sealed class MergingPassTests
{
    [Theory, InlineData(Kind.Mdbox, false), InlineData(Kind.Imap, false), InlineData(Kind.Mdbox, true), InlineData(Kind.Imap, true)]
    public async Task Mail_that_is_delivered_to_the_copy_just_before_a_pass_is_not_deleted(Kind from, bool isLast)
    {
        await using var rig = await StartAsync(from, Kind.Mdbox);
        void Deliver() => rig.Before(["new doveadm sync"], () => rig.New.Deliver(Alice, "direct", "Work"));
        rig.AtStep(isLast ? "freezing" : "copying", Deliver);

        Assert.Contains($"mailproxy user merge {Alice} --from new", await rig.FailAsync(Move));

        Assert.Contains("direct", rig.New.Bodies(Alice, "Work"));
    }

    [Fact]
    public async Task A_copy_with_other_guids_is_never_doubled()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        await rig.DoAsync(Move);
        var work = rig.New.Disk[Alice, "Work"];
        rig.New.Disk[Alice, "Work"] = work with { Messages = work.Messages.SetItem(1, work.Messages[1] with { Guid = rig.Network.NextNumber() }) };
        HashSet<string> seen = [];
        rig.Network.Arriving += _ => seen.Add(rig.Old.Bodies(Alice, "Work"));

        await rig.DoAsync(Move with { Store = "old" });

        Assert.Equal(["", "w"], seen.Order());
    }

    [Fact]
    public async Task The_newest_message_may_be_deleted_just_before_a_pass_by_imapc()
    {
        await using var rig = await StartAsync(Kind.Imap, Kind.Mdbox);
        rig.AtStep("freezing", () => rig.Before(["new doveadm sync"], () => rig.Old.Expunge(Alice, 2)));

        await rig.DoAsync(Move);

        Assert.Equal([1U], rig.New.Disk[Alice, "INBOX"].Messages.Keys);
    }

    [Theory, InlineData(Kind.Mdbox), InlineData(Kind.Imap)]
    public async Task A_flag_that_only_the_copy_has_goes(Kind from)
    {
        await using var rig = await StartAsync(from, Kind.Mdbox);
        rig.AtStep("freezing", () => rig.New.Flag(Alice, 1, @"\Deleted"));

        await rig.DoAsync(Move);

        Assert.Equal("", rig.New.Disk[Alice, "INBOX"].Messages[1].Flags);
    }

    [Fact]
    public async Task Mail_that_the_new_store_expunges_by_itself_stops_the_move()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        rig.AtStep("freezing", () => rig.New.Expunge(Alice, 1));

        Assert.Contains("--accept-loss autoexpunge", await rig.FailAsync(Move));

        Assert.Equal(("old", "a b"), (await rig.WhereAsync(), rig.Old.Bodies(Alice)));
    }

    [Theory, InlineData(Kind.Mdbox), InlineData(Kind.Maildir)]
    public async Task After_an_expunge_the_copy_counts_above_all_that_clients_know(Kind to)
    {
        await using var rig = await StartAsync(Kind.Mdbox, to);
        rig.Old.Expunge(Alice, 1);

        await rig.DoAsync(Move);

        var (old, copy) = (rig.Old.Disk[Alice, "INBOX"], rig.New.Disk[Alice, "INBOX"]);
        Assert.Equal(old.UidValidity, copy.UidValidity);
        Assert.InRange(copy.HighestModSeq, old.HighestModSeq + 1_000_000, ulong.MaxValue);
    }

    [Fact]
    public async Task Nothing_is_set_aside_in_a_containers_own_layer()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        await rig.DoAsync(Move);
        rig.SetAsideFileSystem = "overlay";

        Assert.Contains("Mount a volume there", await rig.FailAsync(new PurgeUserRequest { User = Alice }));

        Assert.Equal("a b", rig.Old.Bodies(Alice));
    }

    [Fact]
    public async Task A_hold_can_be_released_if_its_move_has_lost_its_record()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        var release = new ReleaseUserRequest { User = Alice };
        await rig.InterruptAsync(Move, "old doveadm kick");
        Assert.Contains("--resume", (await Assert.ThrowsAnyAsync<Exception>(() => rig.AskAsync(release))).Message);
        using var client = Routing.Consul.Client.ConsulClients.Create(rig.Consul, TimeProvider.System);
        foreach (var key in (await rig.ExportAsync("moves")).Keys)
        {
            await client.Kv.DeleteAsync($"{rig.Consul.Prefix}/{key}", RigCommands.Stop);
        }

        await rig.DoAsync(release);

        Assert.DoesNotContain("held", string.Concat((await rig.ExportAsync("users")).Values));
    }
}
