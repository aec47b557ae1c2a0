using MailProxy.Proxy.Relay;
using Xunit;

namespace MailProxy.Proxy.Tests.Relay;

public sealed class MailboxTextTests
{
    [Theory]
    [InlineData("alice@example.org", "alice@example.org")]
    [InlineData("o'neil+x@example.org", "o'neil+x@example.org")]
    [InlineData("a>b@example.org", "\"a>b\"@example.org")]
    [InlineData("a b\"c\\d@example.org", "\"a b\\\"c\\\\d\"@example.org")]
    [InlineData("a..b@example.org", "\"a..b\"@example.org")]
    [InlineData("jö@example.org", "jö@example.org")]
    [InlineData("\"a@example.org", "\"\\\"a\"@example.org")]
    [InlineData("\"a\"@example.net>b\"@example.org", "\"\\\"a\\\"@example.net>b\\\"\"@example.org")]
    public void A_name_is_quoted_where_a_mailbox_needs_it(string user, string mailbox)
    {
        Assert.Equal(mailbox, MailboxText.Of(user));
        Assert.Equal(user, MailboxText.Plain(mailbox));
    }

    [Fact]
    public void A_name_that_the_directory_has_quoted_stays_as_it_is() =>
        Assert.Equal("\"a \\\" b\"@example.org", MailboxText.Of("\"a \\\" b\"@example.org"));

    [Theory]
    [InlineData("\"a b\"", "a b")]
    [InlineData("\"\"@example.org", "@example.org")]
    [InlineData("\"@example.org", "\"@example.org")]
    public void Unusual_mailboxes_have_a_name(string mailbox, string name) => Assert.Equal(name, MailboxText.Plain(mailbox));
}
