using System.Text;
using MailProxy.Moves;
using MailProxy.Moves.Copying;
using MailProxy.Moves.ForeignStores.Clients;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Copying;

/// <summary>The pure functions behind a move with a copy command.</summary>
public sealed class CopyRulesTests
{
    // A folder is written as "NAME UIDVALIDITY UIDNEXT GUID MESSAGES", with one letter for each UID, and "-" where there is no GUID or no message.
    [Theory]
    [InlineData("A 1 4 - abc", "A 1 3 - ab", 0)]
    [InlineData("A 1 4 - ---", "A 1 4 - abc", 0)]
    [InlineData("A 1 3 - a-", "A 1 4 - abc", 1)]
    [InlineData("A 1 3 - ax", "A 1 3 - ab", 1)]
    [InlineData("A 1 3 - ab", "B 2 3 - ba", 0)]
    [InlineData("A 1 3 - a-", "A 2 3 - ab", 1)]
    [InlineData("B 1 3 - a-", "A 1 3 - ab", 0)]
    [InlineData("B 1 3 - --", "A 1 3 - ab", 2)]
    [InlineData("B 1 3 g --", "A 1 3 g ab", 0)]
    [InlineData("A 1 3 g --", "A 1 3 h ab", 2)]
    [InlineData("A 1 3 g --", "A 1 3 - ab", 0)]
    public void Mail_is_foreign_unless_the_old_store_has_it_or_has_expunged_it(string source, string target, int foreign) =>
        Assert.Equal(foreign, ForeignMail.Find([Folder(source)], [Folder(target)]).Sum(folder => folder.Count));

    [Theory]
    [InlineData("(UID 7 BODY[]<0> {4}\r\n)\r\n( X 1)", ")\r\n(")]
    [InlineData("(FLAGS (\\Seen) body[]<0> \"a\\\"b\")", "a\"b")]
    [InlineData("(BODY[]<0> {9}\r\nab)", null)]
    [InlineData("(BODY[]<0> \"a)", null)]
    [InlineData("(BODY[]<0> a", null)]
    [InlineData("(BODY[]<0> a))", null)]
    [InlineData("(X ((((((((((a)))))))))) BODY[]<0> a)", null)]
    public void A_data_response_is_read_whole_or_not_at_all(string response, string? body) =>
        Assert.Equal(body, ImapData.Parse(Encoding.Latin1.GetBytes(response))?.Items[0].ValueOf("BODY[]<0>"));

    [Fact]
    public void A_copy_command_that_runs_again_at_the_step_fencing_is_under_the_time_limit()
    {
        var move = new MoveRecord("m", "a@example.org", "store-1", "store-2", MoveStep.Fencing, default, "me");
        Assert.False(MoveMachine.IsUndoneOnFailure(move));
        Assert.True(MoveMachine.IsUndoneOnFailure(move with { Via = "copy" }));
    }

    [Fact]
    public void A_name_is_quoted_in_the_commands_that_the_operator_is_told_to_run() => Assert.Contains(
        @"user move 'o'\''b$x@example.org' --resume",
        MoveReport.HowToContinue(new MoveRecord("m", "o'b$x@example.org", "store-1", "store-2", MoveStep.Copying, default, "me")), StringComparison.Ordinal);

    private static MailFolder Folder(string text)
    {
        var words = text.Split(' ');
        return new MailFolder(
            words[0], (uint)(words[1][0] - '0'), (uint)(words[2][0] - '0'), words[3] == "-" ? null : words[3],
            words[4].Index().Where(message => message.Item != '-').ToDictionary(message => (uint)message.Index + 1, message => (UInt128)message.Item));
    }
}
