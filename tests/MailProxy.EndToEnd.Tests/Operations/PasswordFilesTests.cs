using System.Text.Json.Nodes;
using MailKit.Security;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

[Trait(Tier.Name, Tier.Slow)]
public sealed class PasswordFilesTests
{
    private const string User = "alice@example.org";

    [Theory]
    [InlineData("master-secret\nanother\n")]
    [InlineData("another\r\nmaster-secret\r\n")]
    public async Task Either_line_of_the_master_password_may_be_the_one_that_the_store_takes(string lines)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no SIGHUP.");
        using var folder = new TempDirectory();
        await using var node = await RelayingNode.StartAsync(folder, stores: 1, _ => { });

        await File.WriteAllTextAsync(folder.File("master"), lines);
        node.Proxy.HangUp();
        await node.Proxy.SeeAsync("is unchanged; the files that it names were read again");

        Assert.Empty(await node.InboxAsync(User));
        Assert.Empty(await node.InboxAsync(User));
    }

    [Fact]
    public async Task Sighup_reads_the_master_password_and_the_relays_files_again()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no SIGHUP.");
        using var folder = new TempDirectory();
        var authorities = new TestAuthority().Authorities.ExportCertificatePems();
        await File.WriteAllTextAsync(folder.File("relays-ca.pem"), authorities);
        await using var node = await RelayingNode.StartAsync(folder, stores: 1, configuration => configuration["Relay"] = new JsonObject
        {
            ["Smarthost"] = "127.0.0.1:1",
            ["Authorities"] = folder.File("relays-ca.pem"),
        });
        await node.InboxAsync(User);

        // The store still has the old password, so it refuses the new one.
        await File.WriteAllTextAsync(folder.File("master"), "another\n");
        node.Proxy.HangUp();
        await node.Proxy.SeeAsync("is unchanged; the files that it names were read again");
        await Assert.ThrowsAsync<AuthenticationException>(() => node.InboxAsync(User));

        // An invalid file changes nothing.
        await File.WriteAllTextAsync(folder.File("master"), "master-secret\n");
        await File.WriteAllTextAsync(folder.File("relays-ca.pem"), "no certificate\n");
        node.Proxy.HangUp();
        Assert.Contains("relays-ca.pem", await node.Proxy.SeeAsync("has errors, so the previous one stays in use"), StringComparison.Ordinal);
        await Assert.ThrowsAsync<AuthenticationException>(() => node.InboxAsync(User));

        await File.WriteAllTextAsync(folder.File("relays-ca.pem"), authorities);
        node.Proxy.HangUp();
        await node.Proxy.SeeTwiceAsync("is unchanged; the files that it names were read again");
        await node.InboxAsync(User);
    }
}
