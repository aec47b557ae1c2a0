using MailProxy.Testing;
using Xunit;
using static MailProxy.EndToEnd.Tests.OtherStores.MixedCluster;

namespace MailProxy.EndToEnd.Tests.OtherStores;

/// <summary>Mailboxes at a real Dovecot that show less, or more, than they have.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class OddMailboxTests(MixedCluster stores) : IClassFixture<MixedCluster>
{
    [Fact]
    public async Task A_merge_goes_past_a_live_message_at_which_dovecot_hangs_up()
    {
        var (from, to) = (await stores.DovecotAsync("mdbox", Mdbox), await stores.DovecotAsync("maildir"));
        var user = await stores.TakeUserAsync(from);
        await stores.SaveAsync(from, user, "one");
        await stores.SaveAsync(from, user, "two");
        await stores.MoveAsync(user, to);
        var files = System.IO.Directory.GetFiles(await PathAsync(to, user, "INBOX"), "*,S=*", SearchOption.AllDirectories);
        File.SetUnixFileMode(files.Single(file => File.ReadAllText(file).Contains("<one@", StringComparison.Ordinal)), UnixFileMode.None);

        Assert.Contains($"--from {from} --all", await stores.RunAsync(1, "user", "purge", user, "--from", from), StringComparison.Ordinal);
        var merged = await stores.RunAsync(0, "user", "merge", user, "--from", from, "--all");

        Assert.Contains("1 messages and scripts were added", merged, StringComparison.Ordinal);
        await stores.RunAsync(0, "user", "purge", user, "--from", from);
    }

    [Theory]
    [InlineData("acl-maildir", Maildir)]
    [InlineData("acl-mdbox", Mdbox)]
    public async Task A_folder_that_an_acl_hides_is_saved_before_a_move_back_deletes_it(string id, string location)
    {
        var home = await stores.DovecotAsync(id, location, more: "mail_plugins = acl\nplugin {\nacl = vfile\n}\n");
        var away = await stores.DovecotAsync("mdbox", Mdbox);
        var user = await stores.TakeUserAsync(home);
        await stores.DoveadmAsync(home, "mailbox", "create", "-u", user, "Hold");
        await stores.SaveAsync(home, user, "one");
        await stores.SaveAsync(home, user, "retained", "Hold");
        await stores.MoveAsync(user, away);
        await stores.DoveadmAsync(away, "mailbox", "delete", "-u", user, "Hold");
        await stores.DoveadmAsync(home, "acl", "set", "-u", user, "Hold", "owner", "read", "write", "expunge", "delete");
        Assert.DoesNotContain("Hold", await stores.DoveadmAsync(home, "mailbox", "list", "-u", user), StringComparison.Ordinal);

        Assert.Contains("1 messages and 0 scripts", await stores.MoveAsync(user, home), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_global_acl_for_the_owner_shares_nothing_and_locate_counts_a_hidden_folder_that_a_purge_leaves()
    {
        using var folder = new TempDirectory();
        File.SetUnixFileMode(folder.Path, (UnixFileMode)0b111_101_101);
        await File.WriteAllLinesAsync(
            folder.File("rights"), ["Own owner lrwstipekxa", "Team owner rwstipekxa", "Team user=colleague lr"], TestContext.Current.CancellationToken);
        var home = await stores.DovecotAsync(
            "global-acl", Mdbox, more: $"mail_plugins = acl\nprotocol imap {{\nmail_plugins = acl imap_acl\n}}\nplugin {{\nacl = vfile:{folder.File("rights")}\n}}\n");
        var user = await stores.TakeUserAsync(home);
        await stores.DoveadmAsync(home, "mailbox", "create", "-u", user, "Own", "Team");
        await stores.SaveAsync(home, user, "one");
        await stores.SaveAsync(home, user, "own", "Own");
        await stores.SaveAsync(home, user, "team", "Team");

        var output = await stores.MoveAsync(user, "store-1", "--purge", "--accept-new-uidls", "--accept-loss", "rights");

        Assert.Contains("Team stays, because it is shared with colleague.", output, StringComparison.Ordinal);
        Assert.DoesNotContain("Own stays", output, StringComparison.Ordinal);

        // Another test may have added this store to the cluster, and locate asks all stores.
        await stores.DovecotAsync("no-doveadm", hasDoveadm: false);
        Assert.Matches($"{home} +old +1 ", await stores.RunAsync(0, "locate", user, "--log-in"));
    }

    [Theory]
    [InlineData("move")]
    [InlineData("purge")]
    public async Task Late_mail_in_a_folder_that_the_index_calls_empty_is_found(string command)
    {
        var home = await stores.DovecotAsync("dirty-index", more: "mailbox_list_index_very_dirty_syncs = yes\n");
        var user = await stores.TakeUserAsync(home);
        await stores.DoveadmAsync(home, "mailbox", "create", "-u", user, "Quiet");
        await stores.SaveAsync(home, user, "one");
        var folder = await PathAsync(home, user, "Quiet");
        var away = await stores.DovecotAsync("mdbox", Mdbox);
        await stores.MoveAsync(user, away);

        // As procmail or maildrop delivers.
        var file = Path.Combine(folder, "new", "1600000001.M1P1.host");
        await File.WriteAllTextAsync(file, "Message-ID: <late@example.net>\n\nlate\n", TestContext.Current.CancellationToken);
        Assert.Contains("messages=0", await stores.DoveadmAsync(home, "mailbox", "status", "-u", user, "messages", "Quiet"), StringComparison.Ordinal);

        if (command == "move")
        {
            Assert.Contains("user merge", await stores.RunAsync(1, "user", "move", user, home), StringComparison.Ordinal);
            Assert.Single(System.IO.Directory.GetFiles(folder, "1600000001.*", SearchOption.AllDirectories));
        }
        else
        {
            await stores.RunAsync(0, "user", "purge", user, "--from", home);
            Assert.Contains("messages=1", await stores.DoveadmAsync(away, "mailbox", "status", "-u", user, "messages", "Quiet"), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_folder_of_mbox_below_plain_directories_moves()
    {
        var from = await stores.DovecotAsync("mbox", "mbox:~/mail:INBOX=~/inbox");
        var to = await stores.DovecotAsync("mdbox", Mdbox);
        var user = await stores.TakeUserAsync(from);
        await stores.DoveadmAsync(from, "mailbox", "create", "-u", user, "Lists/2020/debian");
        await stores.SaveAsync(from, user, "one", "Lists/2020/debian");

        await stores.MoveAsync(user, to);

        var status = await stores.DoveadmAsync(to, "mailbox", "status", "-u", user, "messages", "Lists/2020/debian");
        Assert.Contains("messages=1", status, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_file_that_dovecot_lists_as_a_folder_is_refused_with_the_setting_that_hides_it()
    {
        var (from, to) = (await stores.DovecotAsync("maildir"), await stores.DovecotAsync("mdbox", Mdbox));
        var user = await stores.TakeUserAsync(from);
        await stores.SaveAsync(from, user, "one");
        var maildir = await PathAsync(from, user, "INBOX");
        File.CreateSymbolicLink(Path.Combine(maildir, ".dovecot.sieve"), Path.Combine(maildir, "dovecot-uidlist"));

        Assert.Contains("maildir_stat_dirs = yes", await stores.RunAsync(1, "user", "move", user, to), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait(Tier.Name, Tier.Long)]
    public async Task A_message_that_imap_cuts_off_is_neither_moved_in_part_nor_purged(bool toDovecot)
    {
        var from = await stores.DovecotAsync("maildir");
        var to = toDovecot ? await stores.DovecotAsync("mdbox", Mdbox) : "store-1";
        var user = await stores.TakeUserAsync(from);
        await stores.SaveAsync(from, user, "one");
        const string Text = "Subject: cut\n\nThe first line.\nThe last line, of which IMAP hands out only a part.\n";
        var file = Path.Combine(await PathAsync(from, user, "INBOX"), "cur", $"1600000001.M1P1.host,S={Text.Length},W={Text.Length + 1}:2,S");
        await File.WriteAllTextAsync(file, Text, TestContext.Current.CancellationToken);

        var refusal = await stores.RunAsync(1, "user", "move", user, to, "--accept-new-uidls");
        await stores.MoveAsync(user, await stores.DovecotAsync("other-maildir"), "--skip-damaged", "--accept-new-uidls");

        Assert.Contains("UID 2 of INBOX (the W= in its file's name seems too small", refusal, StringComparison.Ordinal);
        Assert.Contains("cannot read UID 2", await stores.RunAsync(1, "user", "purge", user, "--from", from), StringComparison.Ordinal);
        Assert.Single(System.IO.Directory.GetFiles(Path.GetDirectoryName(file)!, "1600000001.*"));
    }

    [Theory]
    [InlineData("maildir", true, "UID 2 of INBOX (the W=")]
    [InlineData("no-doveadm", false, "UID 1 of INBOX (the W=")]
    public async Task A_cut_after_a_line_is_told_from_a_file_with_both_kinds_of_line_ends_or_both_are_refused(string id, bool hasDoveadm, string named)
    {
        var from = await stores.DovecotAsync(id, hasDoveadm: hasDoveadm);
        var user = await stores.TakeUserAsync(from);
        await stores.DoveadmAsync(from, "mailbox", "status", "-u", user, "messages", "INBOX");
        var folder = Path.Combine(await PathAsync(from, user, "INBOX"), "cur");
        byte[] mixed = [.. "Subject: mixed\n\nNo UTF-8: "u8, 0xE4, 0xFF, .. "\r\nThe end.\n"u8];
        var cut = $"Subject: cut\n\n{string.Concat(Enumerable.Repeat("a\n", 40))}";
        await File.WriteAllBytesAsync($"{folder}/1600000001.M1P1.host,S={mixed.Length},W={mixed.Length + 3}:2,S", mixed, TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync($"{folder}/1600000002.M1P1.host,S={cut.Length},W={cut.Length + 39}:2,S", cut, TestContext.Current.CancellationToken);

        var refusal = await stores.RunAsync(1, "user", "move", user, "store-1", "--accept-new-uidls");

        Assert.Contains(named, refusal, StringComparison.Ordinal);
        Assert.Equal(hasDoveadm, !refusal.Contains("UID 1 ", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_folder_that_dovecot_lists_and_does_not_open_is_refused_with_advice()
    {
        var (from, to) = (await stores.DovecotAsync("maildir"), await stores.DovecotAsync("mdbox", Mdbox));
        var user = await stores.TakeUserAsync(from);
        await stores.SaveAsync(from, user, "one");
        System.IO.Directory.CreateDirectory(Path.Combine(await PathAsync(from, user, "INBOX"), ".R&D", "cur"));

        Assert.Contains("lists 'R&D', and does not open it", await stores.RunAsync(1, "user", "move", user, to), StringComparison.Ordinal);
    }

    private async Task<string> PathAsync(string store, string user, string folder) =>
        (await stores.DoveadmAsync(store, "mailbox", "path", "-u", user, folder)).Trim();
}
