using MailProxy.EndToEnd.Tests.Dovecot;
using MailProxy.EndToEnd.Tests.Nginx;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Migration;

/// <summary>Follows docs/from-director.md: the proxy replaces a Dovecot Director in front of two servers that share their mailboxes.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class DirectorMigrationTests
{
    [Fact]
    public async Task A_Director_is_replaced_without_a_lost_login_and_each_user_stays_on_one_server()
    {
        ForeignProgram.Require("dovecot", "doveadm", "haproxy", "curl");
        await using var rig = new MigrationRig();
        await rig.StartStoresAsync(isShared: true);
        var passwords = string.Concat(MigrationRig.Users.Select(user => $"{user}:{{PLAIN}}{DovecotOptions.UserPassword}\n"));
        var director = await rig.StartDovecotProxyAsync(passwords, $$"""
            director_mail_servers = 127.0.0.2 127.0.0.3
            passdb {
              driver = passwd-file
              args = {{rig.Folder.File("passwd")}}
              default_fields = proxy=y port={{rig.StorePort}}
            }
            service director {
              unix_listener login/director {
                mode = 0666
              }
              fifo_listener login/proxy-notify {
                mode = 0666
              }
            }
            service imap-login {
              executable = imap-login director
            }
            """);
        await rig.OpenAsync();
        await using var reader = await MailTalk.ConnectAsync(rig.Port.Port);
        Assert.StartsWith("a OK", await reader.SayAsync($"a LOGIN {MigrationRig.Users[0]} {DovecotOptions.UserPassword}", "a "), StringComparison.Ordinal);

        await PrepareAsync(rig);
        await rig.StartProxyAsync();
        await SeeAllPlacesAsync(rig);
        await rig.Port.HoldAsync(sessions: 1);
        await director.KillAsync();
        await rig.Port.MoveAsync();

        Assert.Null(await reader.ReadAsync());
        await rig.Logins.SeeAsync(4 * MigrationRig.Users.Count);
        Assert.Empty(await rig.Logins.EndAsync());
        const string ours = $"auth=<{DovecotOptions.MasterUser}>";
        var (first, second) = (MigrationRig.UsersAt(rig.Stores[0], ours), MigrationRig.UsersAt(rig.Stores[1], ours));
        Assert.Empty(first.Intersect(second));
        Assert.Equal(MigrationRig.Users.Order(StringComparer.Ordinal), first.Union(second).Order(StringComparer.Ordinal));

        // The equivalent of "doveadm director move".
        await MoveAsync(rig, "127.0.0.2", 0, "lives at mail-127-0-0-2 of mail now");
        await using var drain = MailProxyProcess.Start("servers", "drain", "mail", "127.0.0.3", "--config", rig.Folder.File("proxy.json"));
        await drain.SeeAsync("mail-127-0-0-3");
        await MoveAsync(rig, "127.0.0.3", 1, "takes no users");
    }

    private static async Task MoveAsync(MigrationRig rig, string server, int exitCode, string words)
    {
        await using var command = MailProxyProcess.Start(
            "user", "move", MigrationRig.Users[0], "mail", "--server", server, "--config", rig.Folder.File("proxy.json"));
        Assert.Equal(exitCode, await command.ExitAsync());
        await command.SeeAsync(words);
    }

    // Waits until all 4,096 user groups (places) are assigned to the servers. Until then, a user's server may still change.
    private static async Task SeeAllPlacesAsync(MigrationRig rig)
    {
        var hasAll = false;
        while (!hasAll)
        {
            await using var servers = MailProxyProcess.Start("servers", "--config", rig.Folder.File("proxy.json"));
            await servers.ExitAsync();
            hasAll = servers.CountOf("mail: each user is on one server") == 1 && servers.CountOf(" 2048 ") == rig.Stores.Count;
        }
    }

    // The steps that docs/from-director.md prescribes while the Director is still running.
    private static async Task PrepareAsync(MigrationRig rig)
    {
        var configuration = Path.Combine(rig.Folder.File("proxy"), "dovecot.conf");
        var state = new[]
        {
            await ForeignProgram.RunAsync("doveadm", ["-c", configuration, "director", "dump"]),
            await ForeignProgram.RunAsync("doveadm", ["-c", configuration, "director", "status"]),
            await ForeignProgram.RunAsync("doveconf", ["-n", "-c", configuration]),
        };
        await File.WriteAllTextAsync(
            rig.Folder.File("director.txt"), string.Concat(state.Select(result => result.Expect(0).Output)),
            TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(
            rig.Folder.File("register.sh"), await MigrationRig.ImportAsync("director", rig.Folder.File("director.txt"), "--meta", "login=master"),
            TestContext.Current.CancellationToken);
        await rig.RegisterAsync(rig.Folder.File("register.sh"));
        await rig.PutDomainAsync("mail");
        await MigrationRig.ImportAsync("passwd", rig.Folder.File("passwd"), "--users", rig.Folder.File("users.json"));
    }
}
