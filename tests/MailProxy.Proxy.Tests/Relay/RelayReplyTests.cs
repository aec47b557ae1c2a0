using MailProxy.Protocols.Smtp;
using MailProxy.Proxy.Relay;
using Xunit;

namespace MailProxy.Proxy.Tests.Relay;

public sealed class RelayReplyTests
{
    [Theory]
    [InlineData(550, "5.2.1 The mailbox is disabled.", 550, "5.2.1 ")]
    [InlineData(452, "4.2.2 The mailbox is full.", 452, "4.2.2 ")]
    [InlineData(550, "5.1.1 No such user in /var/mail.", 554, "5.0.0 ")]
    public void A_refusal_is_passed_on_if_it_is_about_the_mailbox(int code, string text, int expected, string status)
    {
        var reply = RelayReply.OfStore(new SmtpReply(code, [text]), meaning: null);
        Assert.Equal(expected, reply.Code);
        Assert.StartsWith(status, reply.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData('a', 500, 512)]
    [InlineData('a', 501, 512)]
    [InlineData('€', 500, 510)]
    public void A_line_is_cut_at_the_limit_of_smtp(char letter, int letters, int octets)
    {
        var line = RelayReply.OfStore(new SmtpReply(552, ["5.2.2 " + new string(letter, letters)]), meaning: null).Line;
        Assert.Equal(octets, System.Text.Encoding.UTF8.GetByteCount(line));
        Assert.EndsWith($"{letter}\r\n", line, StringComparison.Ordinal);
    }

    [Fact]
    public void A_referral_becomes_a_temporary_failure_and_does_not_show_its_address()
    {
        var reply = RelayReply.OfStore(new SmtpReply(550, ["5.2.900 <alice@example.org@store-2.inside:24>"]), meaning: null);
        Assert.True(reply.IsTemporary);
        Assert.DoesNotContain("inside", reply.Text, StringComparison.Ordinal);
    }
}
