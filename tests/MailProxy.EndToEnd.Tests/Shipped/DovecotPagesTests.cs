using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Shipped;

/// <summary>The parts that the pages for Dovecot 2.3 and 2.4 share must be identical. The script tests/sites/dovecot-2.4 runs the page for 2.4.</summary>
public sealed class DovecotPagesTests
{
    [Fact]
    public void Both_pages_have_the_same_commands_and_write_the_same_file()
    {
        var (old, current) = (PageBlock.Read("dovecot.md", "In Dovecot"), PageBlock.Read("dovecot-2.4.md", "In Dovecot"));
        Assert.Equal(3, old.Count);
        Assert.Equal(old.Where(block => block.Language == "sh"), current.Where(block => block.Language == "sh"));
        Assert.Equal(old.Select(block => block.File), current.Select(block => block.File));
    }

    [Theory]
    [InlineData("protocols = imap pop3 lmtp sieve")]
    [InlineData("auth_username_chars =\n")]
    [InlineData("recipient_delimiter =\n")]
    [InlineData("login_trusted_networks = 192.0.2.11 192.0.2.12")]
    [InlineData("mail_max_userip_connections = 50")]
    [InlineData("ssl = required")]
    public void Settings_that_kept_their_names_have_the_same_values(string line)
    {
        foreach (var page in new[] { "dovecot.md", "dovecot-2.4.md" })
        {
            Assert.Contains(line, PageBlock.Read(page, "In Dovecot")[1].Text, StringComparison.Ordinal);
        }
    }
}
