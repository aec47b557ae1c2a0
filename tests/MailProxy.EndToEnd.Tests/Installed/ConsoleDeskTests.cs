using System.Net;
using System.Text.Json;
using MailProxy.Directory.Tests.Providers.Ldap;
using MailProxy.EndToEnd.Tests.Dovecot;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using MailProxy.Transport.Portable;
using MailProxy.WebConsole.Tests;
using Microsoft.Playwright;
using Xunit;
using static MailProxy.EndToEnd.Tests.Installed.InstalledCluster;
using static Microsoft.Playwright.Assertions;

namespace MailProxy.EndToEnd.Tests.Installed;

/// <summary>The console in a browser, in front of a real Consul, OpenLDAP and Dovecot.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class ConsoleDeskTests
{
    private const string User = "alice@example.org";

    [Fact]
    public async Task A_page_follows_a_remap_comes_back_after_its_nodes_restart_and_locks_a_user()
    {
        Assert.SkipWhen(Chromium.Program is null || !Programs.Has("dovecot"), "needs chromium and Dovecot");
        using var folder = new TempDirectory();
        File.SetUnixFileMode(folder.Path, (UnixFileMode)0b111_001_001);
        await using var ldap = SlapdServer.Create($"""
            dn: {SlapdServer.Base}
            objectClass: domain

            dn: {SlapdServer.ServiceDn}
            objectClass: person
            sn: proxy
            userPassword: service password

            dn: cn=alice,{SlapdServer.Base}
            objectClass: inetOrgPerson
            sn: alice
            mail: {User}
            userPassword: secret

            """);
        await ldap.StartAsync();
        var directory = JsonSerializer.SerializeToNode(new
        {
            Provider = "ldap",
            Ldap = new
            {
                Servers = new[] { ldap.Url },
                BindDn = SlapdServer.ServiceDn,
                BindPasswordFile = ldap.PasswordFile,
                SlapdServer.Base,
                UserFilter = "(mail={user})",
                Domains = new[] { "example.org" },
            },
        })!;
        await using var cluster = await StartAsync(0, hasOtherStores: true, (config, _) => config["Directory"]?.ReplaceWith(directory.DeepClone()));
        var (ports, doveadm) = (PortBase.FindForDovecot(), HeldPort.Take());
        File.Copy(cluster.Authority, folder.File("stores-ca.pem"));
        await File.WriteAllTextAsync(folder.File("doveadm.password"), DoveadmPassword);
        await using var dovecot = new DovecotServer(
            new DovecotOptions(folder.File("dovecot"), ports, DovecotTls.Required) { More = DovecotConfiguration.ForMoves(folder.Path, HeldPort.Take(), doveadm) });
        await dovecot.InstallAsync(cluster.Issuer);
        await cluster.Consul.RegisterAsync("dovecot", new() { ["imap"] = $"{ports + 43}", ["doveadm"] = $"{doveadm}", ["login"] = "master" });
        (await ForeignProgram.RunAsync("doveadm", ["-c", dovecot.Options.File, "save", "-u", User], "Subject: one\n\none\n")).Expect(0);
        using var playwright = await Playwright.CreateAsync();
        await using var browser = await Chromium.LaunchAsync(playwright);
        var patience = new LocatorAssertionsToBeVisibleOptions { Timeout = Chromium.PatienceMilliseconds };

        var page = await ConsoleJobTests.SignInAsync(browser, cluster, First, $"/console/users/{User}");
        await Expect(page.GetByText("Verdict: hidden")).ToBeVisibleAsync(patience);
        await cluster.Consul.WriteAsync($"users/{User}", "dovecot");
        await Expect(page.GetByText("Verdict: right")).ToBeVisibleAsync(patience);
        await Eventually.TrueAsync(() => LogsInAsync(cluster), () => cluster.Logs, everyMilliseconds: 500);

        await cluster.Nodes[First].KillAsync();
        await Expect(page.GetByText("This proxy does not answer")).ToBeVisibleAsync(patience);
        cluster.Nodes[First] = MailProxyProcess.Start("proxy", "--config", cluster.File($"{First}.json"));
        await page.Locator("#page:not([inert]) main[aria-busy=false]").WaitForAsync();

        await page.GetByRole(AriaRole.Button, new() { Name = "Lock", Exact = true }).ClickAsync();
        await page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = "Lock" }).ClickAsync();
        await Expect(page.GetByRole(AriaRole.Button, new() { Name = "Unlock" })).ToBeVisibleAsync(patience);
        await Expect(page.GetByRole(AriaRole.Button, new() { Name = "Close" })).ToBeVisibleAsync(patience);
        Assert.False(await LogsInAsync(cluster));
    }

    private static async Task<bool> LogsInAsync(InstalledCluster cluster)
    {
        await using var client = new DialogueClient(await new PortableTransport().ConnectAsync(new IPEndPoint(IPAddress.Loopback, cluster.Port(993))));
        await client.BecomeEncryptedAsync(new("localhost", cluster.Issuer.Authorities, null));
        await client.SendLineAsync($"a LOGIN {User} secret");
        return (await client.ExpectUntilAsync("a *"))[^1].StartsWith("a OK", StringComparison.Ordinal);
    }
}
