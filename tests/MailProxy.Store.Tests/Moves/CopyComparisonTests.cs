using MailProxy.MoveApi;
using Xunit;

namespace MailProxy.Store.Tests.Moves;

public sealed class CopyComparisonTests
{
    // One letter for each UID. A dot is an expunged message, and a question mark a damaged one.
    [Theory]
    [InlineData("Work", 7, 4, "a..", Absence.DeletedByUser)]
    [InlineData("Renamed", 7, 5, "a..x", Absence.DeletedByUser)]
    [InlineData("Work", 7, 3, "a.", Absence.Parted)]
    [InlineData("Work", 7, 4, "a.x", Absence.Parted)]
    [InlineData("Work", 7, 4, "ab.", Absence.Parted)]
    [InlineData("Work", 7, 4, "a.?", Absence.Unexplained)]
    [InlineData("Work", 8, 4, "a..", Absence.DeletedByUser)]
    [InlineData("Work", 7, 100_002, "a", Absence.Unexplained)]
    public void Only_a_folder_that_continues_the_copy_explains_what_it_lacks(string name, uint validity, uint next, string mail, Absence why)
    {
        var inbox = Folder("INBOX", 1, 1, "");
        var copy = Folder("Work", 7, 4, "a.c");
        var comparison = new CopyComparison([inbox, copy], new("live", [inbox, Folder(name, validity, next, mail)], []));

        Assert.Equal((why, true, false, false), (comparison.Explain(copy), comparison.Has('a'), comparison.Has('c'), comparison.Has(0)));
    }

    [Theory]
    [InlineData("..", "w", Absence.DeletedByUser)]
    [InlineData("a.", ".", Absence.DeletedByUser)]
    [InlineData("..x", ".", Absence.Emptied)]
    [InlineData("..x", null, Absence.Emptied)]
    [InlineData("..", "?", Absence.Unexplained)]
    public void An_emptied_inbox_is_ordinary_unless_all_other_folders_have_emptied_too(string inbox, string? work, Absence why)
    {
        LiveFolder[] copy = [Folder("INBOX", 1, 3, "ab"), Folder("Work", 7, 2, "w")];
        List<LiveFolder> live = [Folder("INBOX", 1, 4, inbox)];
        if (work is not null)
        {
            live.Add(Folder("Work", 7, 2, work));
        }

        Assert.Equal(why, new CopyComparison(copy, new("live", live, [])).Explain(copy[0], 2));
    }

    [Theory]
    [InlineData(3, Absence.DeletedByUser)]
    [InlineData(2, Absence.Parted)]
    public void A_folder_that_has_skipped_uids_of_the_copy_does_not_continue_it(uint firstSkipped, Absence why)
    {
        var copy = Folder("INBOX", 1, 3, "ab");
        var live = Folder("INBOX", 1, 9, "a") with { Skipped = new(firstSkipped, 9) };

        Assert.Equal(why, new CopyComparison([copy], new("live", [live], [])).Explain(copy, 2));
    }

    private static LiveFolder Folder(string name, uint validity, uint next, string mail) => new(
        name, validity, next,
        mail.Index().Where(one => one.Item != '.').ToDictionary(one => (uint)one.Index + 1, one => one.Item == '?' ? UInt128.Zero : one.Item));
}
