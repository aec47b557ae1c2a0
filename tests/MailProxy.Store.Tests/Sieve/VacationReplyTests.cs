using MailProxy.Store.Sieve;
using MimeKit;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Sieve;

public sealed class VacationReplyTests
{
    private const string Joe = "joe@example.net";

    private static readonly Vacation Away = new("Zurück am Montag.", 7, null, null, ["alias@example.org"], IsMime: false, "");

    [Theory]
    [InlineData(Joe, "To: Alice <ALICE@example.org>", true)]
    [InlineData(Joe, "Resent-Cc: x@example.org, alias@example.org\nAuto-Submitted: No (a person)", true)]
    [InlineData(Joe, "To: all@example.org", false)]
    [InlineData(Joe, "To: alice@example.org\nAuto-Submitted: auto-replied", false)]
    [InlineData(Joe, "To: alice@example.org\nList-Id: <a.example.net>", false)]
    [InlineData(Joe, "To: alice@example.org\nPrecedence: Bulk", false)]
    [InlineData(Joe, "To: alice@example.org\nX-Auto-Response-Suppress: DR, OOF", false)]
    [InlineData("", "To: alice@example.org", false)]
    [InlineData("alias@example.org", "To: alice@example.org", false)]
    [InlineData("MAILER-DAEMON@example.net", "To: alice@example.org", false)]
    [InlineData("owner-list@example.net", "To: alice@example.org", false)]
    [InlineData("list-request@example.net", "To: alice@example.org", false)]
    public void Only_personal_mail_is_answered(string sender, string header, bool isAnswered) =>
        Assert.Equal(isAnswered, VacationReply.FindObstacle(Away, SieveRunTests.MessageOf(header + "\n\n", sender), Alice) is null);

    [Theory]
    [InlineData("To: Sales@example.org", "sales@example.org", "sales@example.org")]
    [InlineData("Cc: alice+shop@example.org", "alice+shop@example.org", "alice+shop@example.org")]
    [InlineData("To: alice@example.org", "sales@example.org", Alice)]
    [InlineData("To: all@example.org", "sales@example.org", null)]
    public void Mail_to_an_alias_is_answered_from_the_alias(string header, string original, string? from)
    {
        var message = SieveRunTests.MessageOf(header + "\n\n", Joe);
        var address = VacationReply.AddressFor(message, Alice, original);

        Assert.Equal(from, VacationReply.FindObstacle(Away, message, Alice, address) is null ? address : null);
    }

    [Fact]
    public void A_reply_refers_to_the_message_and_takes_no_fields_from_its_subject()
    {
        using var reply = Reply(Away, "Subject: =?utf-8?q?a=0D=0ABcc:_x@example.net?=\nMessage-ID: <2@example.net>\nReferences: <1@example.net>");

        Assert.Equal((Alice, Joe, "auto-replied"), (reply.From.ToString(), reply.To.ToString(), reply.Headers["Auto-Submitted"]));
        Assert.Matches("^Auto: a *Bcc: x@example.net$", reply.Subject);
        Assert.Equal(("2@example.net", "<1@example.net> <2@example.net>"), (reply.InReplyTo, reply.References.ToString()));
        Assert.Equal((0, Away.Reason), (reply.Bcc.Count, reply.TextBody!.TrimEnd()));
    }

    [Theory]
    [InlineData("Message-ID: <>", null)]
    [InlineData("Message-ID: <<@x>", null)]
    [InlineData("Message-ID: <> <2@x>", "2@x")]
    [InlineData("Message-ID: <2@x>\nReferences: <> <<@x>", "2@x")]
    public void An_invalid_message_id_is_left_out_of_the_reply(string header, string? id)
    {
        using var reply = Reply(Away, header);

        Assert.Equal((id, id is null ? "" : $"<{id}>"), (reply.InReplyTo, reply.References.ToString()));
    }

    [Fact]
    public void A_script_cannot_add_fields_to_a_reply()
    {
        const string Bcc = "\r\nBcc: x@example.net";
        using var reply = Reply(
            Away with { Subject = "a" + Bcc, From = "b@example.org" + Bcc, IsMime = true, Reason = $"Content-Type: text/html{Bcc}\r\n\r\n<p>" }, "Subject: b");

        Assert.Equal((0, Alice, "<p>"), (reply.Bcc.Count, reply.From.ToString(), reply.HtmlBody!.TrimEnd()));
    }

    private static MimeMessage Reply(Vacation vacation, string header)
    {
        var octets = VacationReply.Write(vacation, SieveRunTests.MessageOf(header + "\n\n", Joe), Alice, DateTimeOffset.UnixEpoch);
        Assert.True(System.Text.Ascii.IsValid(octets));
        return MimeMessage.Load(new MemoryStream(octets), Stop);
    }
}
