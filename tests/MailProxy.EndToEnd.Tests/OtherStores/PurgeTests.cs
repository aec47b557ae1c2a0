using MailProxy.EndToEnd.Tests.Installed;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;
using static MailProxy.EndToEnd.Tests.OtherStores.MixedCluster;

namespace MailProxy.EndToEnd.Tests.OtherStores;

/// <summary>A purge deletes nothing that only the old store has.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class PurgeTests(MixedCluster stores) : IClassFixture<MixedCluster>
{
    private const string Uidls = "pop3_uidl_format = %Xv.%Xu\n";

    [Theory]
    [InlineData("plain")]
    [InlineData("store-1")]
    public async Task A_script_that_the_new_store_refuses_stays_or_is_set_aside(string from)
    {
        ForeignProgram.Require("mbsync", "fetchmail", "sieve-connect");
        var user = await stores.TakeUserAsync(from == "plain" ? await stores.DovecotAsync(from, Mdbox, hasDoveadm: false, more: Uidls) : from);
        var to = await stores.DovecotAsync($"strict-{from}", importsFrom: from, more: Uidls + "plugin {\nsieve_extensions = -fileinto\n}\n");
        using var mail = new FilledMailbox(stores.Cluster, user);
        await mail.FillAsync();
        var words = from == "plain" ? $"{to} does not show its Sieve script 'main'" : "until you decide";
        Assert.Contains(words, await stores.MoveAsync(user, to, "--purge", "--accept-loss", "scripts"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Dovecots_with_one_alt_storage_are_neither_mirrored_nor_purged()
    {
        var from = await stores.DovecotAsync("alt-1", "sdbox:~/sdbox:ALT=~/alt");
        var to = await stores.DovecotAsync("alt-2", "sdbox:~/sdbox:ALT=~/alt");
        var user = await stores.TakeUserAsync(from);
        await stores.Cluster.DeliverAsync(user, "one");
        await stores.MoveAsync(user, to);
        await stores.DoveadmAsync(to, "altmove", "-u", user, "all");
        var (old, live) = (await AltFolderAsync(from, user), await AltFolderAsync(to, user));
        if (System.IO.Directory.Exists(old))
        {
            System.IO.Directory.Delete(old, recursive: true);
        }

        System.IO.Directory.CreateSymbolicLink(old, live);

        Assert.Contains("both have the ALT storage", await stores.RunAsync(1, "user", "purge", user, "--from", from), StringComparison.Ordinal);
        Assert.Contains("both have the ALT storage", await stores.RunAsync(1, "user", "move", user, from), StringComparison.Ordinal);
        Assert.Equal(["one"], await stores.Cluster.IdsAsync(user));
        Assert.Empty(System.IO.Directory.GetFiles(live));
    }

    [Fact]
    public async Task A_folder_below_a_symbolic_link_is_not_purged()
    {
        var from = await stores.DovecotAsync("alt-1", "sdbox:~/sdbox:ALT=~/alt");
        var user = await stores.TakeUserAsync(from);
        await stores.DoveadmAsync(from, "mailbox", "create", "-u", user, "Team/Sub", "Own/Sub");
        await stores.SaveAsync(from, user, "theirs", "Team/Sub");
        await stores.SaveAsync(from, user, "own", "Own/Sub");
        var link = (await stores.DoveadmAsync(from, "mailbox", "path", "-u", user, "-t", "dir", "Team")).Trim();
        var team = Path.GetFullPath($"{link}/../../../team");
        System.IO.Directory.Move(link, team);
        System.IO.Directory.CreateSymbolicLink(link, team);

        var output = await stores.MoveAsync(user, "store-2", "--purge");

        Assert.Contains("Team/Sub stays, because it lies below a symbolic link", output, StringComparison.Ordinal);
        var left = (await stores.DoveadmAsync(from, "fetch", "-u", user, "mailbox", "all")).Split('\f', StringSplitOptions.TrimEntries);
        Assert.Equal(["mailbox: MailProxy-old-copy", "mailbox: Team/Sub"], left.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_dovecot_with_lazy_expunge_takes_a_user_back_and_a_purge_leaves_nothing_in_its_folder()
    {
        var lazy = await stores.DovecotAsync("lazy", Mdbox, more: "mail_plugins = lazy_expunge\nplugin {\nlazy_expunge = EXPUNGED\n}\n");
        var away = await stores.DovecotAsync("patient", Mdbox);
        var user = await stores.TakeUserAsync(lazy);
        await stores.Cluster.DeliverAsync(user, "one");
        await stores.MoveAsync(user, away);

        await stores.MoveAsync(user, lazy);

        await stores.MoveAsync(user, away, "--purge");

        Assert.Equal("", (await stores.DoveadmAsync(lazy, "search", "-u", user, "all")).Trim());

        // Other tests of this class may have added a store without doveadm, which only a login can ask.
        await stores.RunAsync(0, "locate", user, "--log-in");
        Assert.Equal(["one"], await stores.Cluster.IdsAsync(user));
    }

    [Theory]
    [InlineData("hidden-lazy", true)]
    [InlineData("mdbox", false)]
    public async Task The_saved_file_stays_if_lazy_expunge_keeps_the_mail_where_no_listing_shows_it(string id, bool isLazy)
    {
        const string Hidden = $"mail_plugins = lazy_expunge\nplugin {{\nlazy_expunge = EXPUNGED/\n}}\nnamespace inbox {{\ninbox = yes\nseparator = /\n}}\n"
            + $"namespace expunged {{\nprefix = EXPUNGED/\nseparator = /\nhidden = yes\nlist = no\nlocation = {Mdbox}:MAILBOXDIR=expunged:LISTINDEX=expunged.list\n}}\n";
        var user = await stores.TakeUserAsync(await stores.DovecotAsync(id, Mdbox, more: isLazy ? Hidden : ""));
        await stores.Cluster.DeliverAsync(user, "one");

        await stores.MoveAsync(user, await stores.DovecotAsync("patient", Mdbox), "--purge");

        Assert.Equal(isLazy, (await stores.RunAsync(0, "set-aside", user)).Contains("verified", StringComparison.Ordinal));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Long)]
    public async Task A_pass_that_stalls_is_repeated_and_all_mail_is_there_after_the_purge()
    {
        StallingRelay? relay = null;
        var user = await stores.TakeUserAsync(await stores.DovecotAsync("stalling", dsyncBy: port => (relay = new(port)).Port));
        using (relay)
        {
            await MailSender.SendAsync(stores.Cluster.Port(25), "me@example.net", [user], Messages.Make("large", lines: 2_000));
            await stores.MoveAsync(user, await stores.DovecotAsync("patient", Mdbox), "--purge");
            Assert.True(relay!.HasStalled);
            Assert.Equal(["large"], await stores.Cluster.IdsAsync(user));
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_resumed_move_sets_aside_at_a_reference_store_what_the_dovecot_no_longer_has(bool isLost)
    {
        var user = await stores.TakeUserAsync("store-1");
        var to = await stores.DovecotAsync("new", importsFrom: "store-1", more: Uidls);
        await stores.Cluster.DeliverAsync(user, "one");
        await stores.Cluster.DeliverAsync(user, "two");
        var stuck = await StuckDelivery.BeginAsync(stores.Cluster, user);
        await using var move = stores.Cluster.StartCommand("user", "move", user, to);
        string id;
        await using (stuck)
        {
            await stuck.HeldAsync();
            id = (string)System.Text.Json.Nodes.JsonNode.Parse((await stores.Cluster.Consul.ReadAsync($"users/{user}"))!)!["move"]!;
        }

        Assert.True(await move.ExitAsync() == 0, move.Output);
        await Eventually.TrueAsync(async () => await stores.Cluster.StoreOfAsync(user) == to);
        await stores.Cluster.DeliverAsync(user, "three");
        await (isLost ? stores.DoveadmAsync(to, "expunge", "-u", user, "mailbox", "INBOX", "uid", "2") : Task.CompletedTask);
        await stores.Cluster.Consul.WriteAsync(
            $"moves/{id}", $$"""{"user":"{{user}}","from":"store-1","to":"{{to}}","step":"finishing","toKind":"dovecot","purge":true}""");
        var output = await stores.RunAsync(0, "user", "move", user, "--resume");
        Assert.Contains("deleting the old copy", output, StringComparison.Ordinal);
        Assert.True(isLost == output.Contains("set aside in", StringComparison.Ordinal), output);
        if (isLost)
        {
            await stores.RunAsync(0, "set-aside", "restore", user);
        }

        Assert.Contains("two", await stores.Cluster.IdsAsync(user));
    }

    private async Task<string> AltFolderAsync(string store, string user) =>
        (await stores.DoveadmAsync(store, "mailbox", "path", "-u", user, "-t", "alt-dir", "INBOX")).Split("/mailboxes/")[0];
}
