using MailProxy.Moves.ForeignStores;
using static MailProxy.Moves.Tests.MoveRig;

namespace MailProxy.Moves.Tests;

public sealed class ComparisonTests
{
    private static readonly Message First = new(2, @"\Seen", 3, 100);
    private static readonly Message Second = new(4, "", 5, 200);
    private static readonly Folder Work = new("Work", "Work", 7, 6, 9, [First, Second]);

    private static readonly Dictionary<string, Folder[]> Copies = new()
    {
        ["Work: the new store lacks this folder"] = [],
        ["Work: UIDVALIDITY is 8 instead of 7"] = [Work with { UidValidity = 8 }],
        ["Work: the new store lacks UID 2"] = [Work with { Messages = [Second] }],
        ["Work: only the new store has UID 3"] = [Work with { Messages = [First, First with { Uid = 3 }, Second] }],
        [@"Work: UID 2 has the flags () instead of (\Seen)"] = [Work with { Messages = [First with { Flags = "" }, Second] }],
        ["Work: UID 4 has 199 bytes instead of 200"] = [Work with { Messages = [First, Second with { Size = 199 }] }],
        ["Work: the new store has 1 messages instead of 2"] = [Work with { Messages = [First] }],
        ["Work: UIDNEXT is 5 instead of 6"] = [Work with { UidNext = 5 }],
        ["Work: HIGHESTMODSEQ is 8 instead of 9"] = [Work with { HighestModSeq = 8 }],
        ["only the new store has More"] = [Work, Work with { Name = "More", Path = "More" }],
    };

    public static TheoryData<string> Differences => [.. Copies.Keys];

    [Theory, MemberData(nameof(Differences))]
    public void Each_difference_is_named(string difference) =>
        Assert.Equal(difference, MailboxComparison.Compare(Of(Work), Of(Copies[difference]), withSizes: true));

    [Fact]
    public void Higher_counters_and_an_empty_folder_are_no_difference()
    {
        var copy = Of(Work with { UidNext = 10, HighestModSeq = 20 }, new("Junk", "Junk", 1, 1, 1, []));

        Assert.Null(MailboxComparison.Compare(Of(Work), copy, withSizes: true));
    }

    [Fact]
    public void Two_folders_must_not_become_one()
    {
        var merged = Work with { Name = "a_b", Path = "a_b" };
        var source = Of(Work with { Name = "a.b", Path = "a.b" }, merged);

        Assert.Equal("two folders have become one, a_b", MailboxComparison.Compare(source, Of(merged), withSizes: true));
    }

    [Theory]
    [InlineData(Kind.Mdbox)]
    [InlineData(Kind.Reference)]
    public async Task A_delivery_that_ends_during_the_last_pass_leads_to_another(Kind to)
    {
        await using var rig = await StartAsync(Kind.Mdbox, to);
        rig.Before(["old doveadm kick", "old LISTSCRIPTS"], () => rig.Old.Deliver(Alice, "c"));

        Assert.DoesNotContain("late", await rig.DoAsync(Move));

        Assert.Equal("a b c", rig.New.Bodies(Alice));
    }

    [Theory]
    [InlineData(Kind.Mdbox)]
    [InlineData(Kind.Reference)]
    public async Task A_move_is_undone_if_the_stores_differ_after_three_last_passes(Kind to)
    {
        await using var rig = await StartAsync(Kind.Mdbox, to);
        rig.AtStep("freezing", () => rig.Network.Arriving += request =>
        {
            if (request == "old LISTSCRIPTS")
            {
                rig.Old.Deliver(Alice, "c");
            }
        });

        Assert.Contains("the copy at new differs from old", await rig.FailAsync(Move with { Purge = true }));

        // Outside of the passes, the old store's scripts are read a fourth time.
        Assert.Equal(("old", "a b c c c c"), (await rig.WhereAsync(), rig.Old.Bodies(Alice)));
    }

    private static Mailbox Of(params Folder[] folders) => new("", '/', folders, [], []);
}
