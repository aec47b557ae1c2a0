using MailProxy.EndToEnd.Tests.Installed;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;
using static MailProxy.EndToEnd.Tests.OtherStores.MixedCluster;

namespace MailProxy.EndToEnd.Tests.OtherStores;

/// <summary>What a move does when mail is where it should not be.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class SafetyTests(MixedCluster stores) : IClassFixture<MixedCluster>
{
    private InstalledCluster Cluster => stores.Cluster;

    [Theory]
    [InlineData("maildir", Maildir)]
    [InlineData("mdbox", Mdbox)]
    public async Task Mail_that_only_the_new_store_has_is_not_deleted_and_an_opened_inbox_does_no_harm(string to, string location)
    {
        var user = await stores.TakeUserAsync(await stores.DovecotAsync("old"));
        await Cluster.DeliverAsync(user, "here");
        await stores.SaveAsync(await stores.DovecotAsync(to, location), user, "stray");
        Assert.Contains($"{to} has mail of {user} that is not known to come from old: 1 in INBOX", await stores.RunAsync(1, "user", "move", user, to));
        Assert.Contains("stray", await stores.DoveadmAsync(to, "fetch", "-u", user, "body", "all"), StringComparison.Ordinal);

        await stores.DoveadmAsync(to, "expunge", "-u", user, "mailbox", "INBOX", "all");
        await stores.MoveAsync(user, to);
        Assert.Equal(["here"], await Cluster.IdsAsync(user));
    }

    [Fact]
    public async Task Mail_that_reaches_the_new_store_between_two_passes_is_not_deleted()
    {
        var user = await stores.TakeUserAsync(await stores.DovecotAsync("old"));
        await stores.DovecotAsync("mdbox", Mdbox);
        await Cluster.DeliverAsync(user, "here");
        var stuck = await StuckDelivery.BeginAsync(Cluster, user);
        await using var move = Cluster.StartCommand("user", "move", user, "mdbox");
        await using (stuck)
        {
            await stuck.HeldAsync();
            await stores.SaveAsync("mdbox", user, "stray");
        }

        Assert.Equal(1, await move.ExitAsync());
        Assert.Contains("not known to come from old: 1 in INBOX", move.Output, StringComparison.Ordinal);
        Assert.Contains("stray", await stores.DoveadmAsync("mdbox", "fetch", "-u", user, "body", "all"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Mail_in_an_old_copy_is_not_taken_for_a_message_that_the_user_has_expunged()
    {
        var user = await stores.TakeUserAsync(await stores.DovecotAsync("old"));
        await Cluster.DeliverAsync(user, "early");
        await stores.MoveAsync(user, await stores.DovecotAsync("mdbox", Mdbox));
        await stores.SaveAsync("old", user, "stray");
        await Cluster.DeliverAsync(user, "expunged");
        await stores.DoveadmAsync("mdbox", "expunge", "-u", user, "mailbox", "INBOX", "uid", "2");
        Assert.Contains("not known to come from mdbox: 1 in INBOX", await stores.RunAsync(1, "user", "move", user, "old"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_old_copy_is_not_replaced_by_a_mailbox_that_does_not_continue_it()
    {
        var user = await stores.TakeUserAsync(await stores.DovecotAsync("old"));
        await Cluster.DeliverAsync(user, "only");
        await stores.MoveAsync(user, await stores.DovecotAsync("mdbox", Mdbox));
        await stores.PinAsync(user, await stores.DovecotAsync("maildir"));
        await stores.DoveadmAsync("maildir", "mailbox", "update", "-u", user, "--uid-validity", "7", "INBOX");
        Assert.Contains("maildir does not have 1 of its messages", await stores.RunAsync(1, "user", "move", user, "old"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_reference_store_with_mail_of_the_user_is_refused()
    {
        var user = await stores.TakeUserAsync("store-2");
        await Cluster.DeliverAsync(user, "stray");
        await stores.PinAsync(user, await stores.DovecotAsync("old"));
        Assert.Contains("store-2 has live mail", await stores.RunAsync(1, "user", "move", user, "store-2"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("maildir")]
    [InlineData("store-2")]
    public async Task Late_mail_is_appended_once_before_the_purge(string to)
    {
        var user = await stores.TakeUserAsync(await stores.DovecotAsync("old"));
        await stores.DovecotAsync("maildir");
        await Cluster.DeliverAsync(user, "early");
        await stores.MoveAsync(user, to);
        var mark = await stores.DoveadmAsync("old", "fetch", "-u", user, "body", "mailbox", "MailProxy-old-copy");
        var id = mark.Split("move=")[1][..32];
        await stores.DoveadmAsync("old", "mailbox", "delete", "-u", user, "MailProxy-old-copy");
        var status = (await stores.DoveadmAsync("old", "mailbox", "status", "-u", user, "uidvalidity", "INBOX")).Split('=')[1].Trim();
        await Cluster.DeliverAsync(user, "new");
        await stores.SaveAsync("old", user, "late");
        await stores.DoveadmAsync("old", "mailbox", "create", "-u", user, "fresh");
        await stores.SaveAsync("old", user, "later", "fresh");

        // The move is finished twice, as after a command that died at its last step.
        foreach (var purges in new[] { false, true })
        {
            var kind = to == "maildir" ? "\"toKind\":\"dovecot\"," : "";
            await Cluster.Consul.WriteAsync(
                $"moves/{id}", $$"""{"user":"{{user}}","from":"old","to":"{{to}}","step":"finishing",{{kind}}"fromKind":"dovecot","purge":{{(purges ? "true" : "false")}}}""");
            await Cluster.Consul.WriteAsync($"moves/{id}/last-pass", $"{status} 2 INBOX");
            var output = await stores.RunAsync(0, "user", "move", user, "--resume");
            Assert.Equal(!purges, output.Contains("2 messages that reached old late were appended", StringComparison.Ordinal));
            Assert.Equal(["early", "late", "later", "new"], await Cluster.IdsAsync(user));
        }

        Assert.Empty(await stores.DoveadmAsync("old", "search", "-u", user, "all"));
        Assert.Empty(await Cluster.Consul.KeysAsync("moves"));
    }

    [Fact]
    public async Task A_move_that_a_restored_consul_revives_mirrors_nothing_away()
    {
        var user = await stores.TakeUserAsync(await stores.DovecotAsync("old"));
        await Cluster.DeliverAsync(user, "early");
        await stores.MoveAsync(user, await stores.DovecotAsync("mdbox", Mdbox));
        await Cluster.DeliverAsync(user, "since");
        var id = Guid.NewGuid().ToString("N");
        await Cluster.Consul.WriteAsync(
            $"moves/{id}", $$"""{"user":"{{user}}","from":"old","to":"mdbox","step":"freezing","fromKind":"dovecot","toKind":"dovecot","pinned":true}""");
        await Cluster.Consul.WriteAsync($"users/{user}", $$"""{"store":"old","state":"held","moving":"mdbox","move":"{{id}}"}""");
        Assert.Contains("old has only an old copy", await stores.RunAsync(1, "user", "move", user, "--resume"), StringComparison.Ordinal);
        await stores.MoveAsync(user, "mdbox", "--discard");
        Assert.Contains("since", await stores.DoveadmAsync("mdbox", "fetch", "-u", user, "hdr.message-id", "all"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("maildir", Maildir)]
    [InlineData("mdbox", Mdbox)]
    public async Task A_purged_mailbox_is_not_mirrored_over_the_mail_but_can_take_the_user_back(string to, string location)
    {
        var user = await stores.TakeUserAsync(await stores.DovecotAsync("old"));
        await Cluster.DeliverAsync(user, "only");
        await stores.MoveAsync(user, await stores.DovecotAsync(to, location), "--purge");

        // A restored Consul brings back the old route, or the move itself.
        await stores.PinAsync(user, "old");
        Assert.Contains("old has only an old copy", await stores.RunAsync(1, "user", "move", user, to), StringComparison.Ordinal);
        Assert.Contains("not known to come from old", await stores.RunAsync(1, "user", "move", user, to, "--via", "/bin/true"), StringComparison.Ordinal);
        var id = Guid.NewGuid().ToString("N");
        await Cluster.Consul.WriteAsync(
            $"moves/{id}", $$"""{"user":"{{user}}","from":"old","to":"{{to}}","step":"freezing","fromKind":"dovecot","toKind":"dovecot","pinned":true}""");
        await Cluster.Consul.WriteAsync($"users/{user}", $$"""{"store":"old","state":"held","moving":"{{to}}","move":"{{id}}"}""");
        Assert.Contains("old has only an old copy", await stores.RunAsync(1, "user", "move", user, "--resume"), StringComparison.Ordinal);

        await stores.MoveAsync(user, to, "--discard");
        await stores.MoveAsync(user, "old");
        Assert.Equal(["only"], await Cluster.IdsAsync(user));
        Assert.DoesNotContain("old-copy", await stores.DoveadmAsync("old", "mailbox", "list", "-u", user), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_move_waits_for_a_backup_that_is_still_running()
    {
        var user = await stores.TakeUserAsync(await stores.DovecotAsync("old"));
        await Cluster.DeliverAsync(user, "one");
        await stores.DoveadmAsync(await stores.DovecotAsync("mdbox", Mdbox), "mailbox", "create", "-u", user, "empty");

        // This is the lock that doveadm takes. Both Dovecots have the same host name, so it is at the new one.
        var file = Path.Combine(stores.Dovecots["mdbox"].Options.Mail, user, ".dovecot-sync.lock");
        var held = new FileStream(file, FileMode.Create, FileAccess.ReadWrite, FileShare.ReadWrite);
        File.SetUnixFileMode(file, (UnixFileMode)0b110_110_110);
        await using var move = await Task.Run(() =>
        {
            held.Lock(0, 0);
            return Cluster.StartCommand("user", "move", user, "mdbox");
        });
        await using (held)
        {
            await move.SeeAsync("Waiting until an earlier copy");
        }

        Assert.True(await move.ExitAsync() == 0, move.Output);
        await Eventually.TrueAsync(async () => await Cluster.StoreOfAsync(user) == "mdbox");
        Assert.Equal(["one"], await Cluster.IdsAsync(user));
    }

    [Fact]
    public async Task What_a_move_lacks_is_named_before_anything_changes()
    {
        var user = await stores.TakeUserAsync(await stores.DovecotAsync("old"));
        await stores.DovecotAsync("maildir");
        Assert.Contains("Admin:DoveadmPasswordFile", await Cluster.RunAsOperatorAsync(1, "user", "move", user, "maildir"), StringComparison.Ordinal);
        await File.WriteAllTextAsync(Cluster.File("wrong.password"), "wrong", TestContext.Current.CancellationToken);
        Assert.Contains(
            "maildir refuses the password",
            await stores.RunAsync(1, "user", "move", user, "maildir", "--set", $"Admin:DoveadmPasswordFile={Cluster.File("wrong.password")}"), StringComparison.Ordinal);
        Assert.Contains(
            "this password is root over all mail",
            await Cluster.RunAsync(0, "check", "--user", "root", "--set", $"Admin:DoveadmPasswordFile={Cluster.File("wrong.password")}"), StringComparison.Ordinal);

        await Cluster.Consul.RegisterAsync("closed", new() { ["imap"] = "1", ["login"] = "password" });
        Assert.Contains("For other stores give --via", await stores.RunAsync(1, "user", "move", user, "closed"), StringComparison.Ordinal);
        await stores.PinAsync(user, "closed");
        Assert.Contains("register the store with login = master", await stores.RunAsync(1, "user", "move", user, "store-2"), StringComparison.Ordinal);
        Assert.Equal("closed", await Cluster.Consul.ReadAsync($"users/{user}"));
    }
}
