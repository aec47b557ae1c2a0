using MailKit;
using MailKit.Net.Imap;
using MailKit.Security;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Dovecot;

/// <summary>The manual's configuration, with the plugins that sites add to it.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class DovecotPluginTests
{
    private const string User = "alice@example.org";

    [Fact]
    public async Task A_users_rights_and_quota_apply_to_a_master_login_and_the_quota_to_deliveries()
    {
        ForeignProgram.Require("dovecot", "swaks");
        using var folder = new TempDirectory();
        File.SetUnixFileMode(folder.Path, (UnixFileMode)0b111_001_001);
        var options = new DovecotOptions(folder.Path, PortBase.FindForDovecot(), DovecotTls.None)
        {
            Plugins = [DovecotPlugin.Acl, DovecotPlugin.Quota],
            UserFile = folder.File("users"),
        };
        await File.WriteAllTextAsync(options.UserFile, $"{User}:::::{options.Mail}/alice::userdb_quota_rule=*:messages=1\n");
        await using var dovecot = new DovecotServer(options);
        await dovecot.InstallAsync(new TestAuthority());

        string[] delivery =
            ["--protocol", "LMTP", "--server", $"127.0.0.1:{options.FirstPort + 24}", "--from", "me@example.net", "--to", User];
        (await ForeignProgram.RunAsync("swaks", delivery)).Expect(0);
        Assert.Contains("552 5.2.2", (await ForeignProgram.RunAsync("swaks", delivery)).Output, StringComparison.Ordinal);

        using var imap = new ImapClient();
        await imap.ConnectAsync("127.0.0.1", options.FirstPort + 43, SecureSocketOptions.None);
        await imap.AuthenticateAsync(
            new SaslMechanismPlain(DovecotOptions.MasterUser, DovecotOptions.MasterPassword) { AuthorizationId = User });
        Assert.Contains(AccessRight.Administer, await imap.Inbox!.GetMyAccessRightsAsync());
        Assert.Equal(1u, (await imap.Inbox.GetQuotaAsync()).MessageLimit);
    }
}
