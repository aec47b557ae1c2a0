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
    [InlineData("Work", 8, 4, "a..", Absence.Unexplained)]
    [InlineData("Work", 7, 100_002, "a", Absence.Unexplained)]
    public void Only_a_folder_that_continues_the_copy_explains_what_it_lacks(string name, uint validity, uint next, string mail, Absence why)
    {
        var inbox = Folder("INBOX", 1, 1, "");
        var copy = Folder("Work", 7, 4, "a.c");
        var comparison = new CopyComparison([inbox, copy], new("live", [inbox, Folder(name, validity, next, mail)], []));

        Assert.Equal((why, true, false, false), (comparison.Explain(copy), comparison.Has('a'), comparison.Has('c'), comparison.Has(0)));
    }

    private static LiveFolder Folder(string name, uint validity, uint next, string mail) => new(
        name, validity, next,
        mail.Index().Where(one => one.Item != '.').ToDictionary(one => (uint)one.Index + 1, one => one.Item == '?' ? UInt128.Zero : one.Item));
}
