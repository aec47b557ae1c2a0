using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;
using static MailProxy.EndToEnd.Tests.OtherStores.MixedCluster;

namespace MailProxy.EndToEnd.Tests.OtherStores;

/// <summary>Each way from one kind of store to another, as mail programs see it.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class KeptMailTests(MixedCluster stores) : IClassFixture<MixedCluster>
{
    // POP3 ids that follow no formula.
    private const string OddUidls = "pop3_uidl_format = %g\n";

    private static readonly Dictionary<string, string> Formats =
        new() { ["from-cyrus"] = "pop3_uidl_format = %v.%u", ["from-store-1"] = "pop3_uidl_format = %Xv.%Xu" };

    [Theory]
    [InlineData("maildir", "mdbox")]
    [InlineData("mdbox", "maildir", Traits = [Tier.Name, Tier.Long])]
    [InlineData("plain", "from-plain", Traits = [Tier.Name, Tier.Long])]
    [InlineData("cyrus", "from-cyrus", Traits = [Tier.Name, Tier.Long])]
    [InlineData("store-1", "from-store-1")]
    [InlineData("maildir", "store-2")]
    [InlineData("plain", "store-2", Traits = [Tier.Name, Tier.Long])]
    [InlineData("cyrus", "store-2")]
    public async Task Mail_programs_fetch_nothing_again(string from, string to)
    {
        ForeignProgram.Require("mbsync", "fetchmail", "sieve-connect");
        var user = await stores.TakeUserAsync(await StartAsync(from), (from, to) == ("maildir", "mdbox") ? "o'brien@example.org" : null);
        await StartAsync(to);
        using var mail = new FilledMailbox(stores.Cluster, user);
        await mail.FillAsync();
        var preview = await stores.RunAsync(0, "user", "move", user, to, "--dry-run");
        Assert.Contains($"can move from {from} to {to}: 6 messages", preview, StringComparison.Ordinal);
        Assert.Contains(Formats.GetValueOrDefault(to, ""), preview, StringComparison.Ordinal);
        Assert.DoesNotContain("other names", preview, StringComparison.Ordinal);
        Assert.Equal(from, await stores.Cluster.StoreOfAsync(user));
        await stores.MoveAsync(user, to, "--purge");
        await mail.RequireSameAsync();
        await stores.Cluster.DeliverAsync(user, "new");
        Assert.Equal(["new", "one", "two"], await stores.Cluster.IdsAsync(user));
    }

    [Theory]
    [InlineData("maildir", "mdbox", false, Traits = [Tier.Name, Tier.Long])]
    [InlineData("maildir", "mdbox", true)]
    [InlineData("mdbox", "maildir", true, Traits = [Tier.Name, Tier.Long])]
    [InlineData("from-store-1", "store-1", false, Traits = [Tier.Name, Tier.Long])]
    public async Task A_user_moves_back_after_deleting_a_folder(string home, string away, bool purges)
    {
        ForeignProgram.Require("mbsync", "fetchmail", "sieve-connect");
        var user = await stores.TakeUserAsync(await StartAsync(home));
        using var mail = new FilledMailbox(stores.Cluster, user);
        await mail.FillAsync();
        await stores.DoveadmAsync(home, "mailbox", "create", "-u", user, "brief");
        await stores.SaveAsync(home, user, "brief", "brief");
        Assert.DoesNotContain("not deleted", await stores.MoveAsync(user, await StartAsync(away), purges ? ["--purge"] : []), StringComparison.Ordinal);
        Assert.Equal(purges, (await stores.DoveadmAsync(home, "search", "-u", user, "all")).Length == 0);
        using (var imap = await MailClients.ImapAsync(stores.Cluster, user))
        {
            await (await imap.GetFolderAsync("brief", TestContext.Current.CancellationToken)).DeleteAsync(TestContext.Current.CancellationToken);
        }

        await stores.Cluster.DeliverAsync(user, "away");
        await mail.RememberAsync();
        await stores.MoveAsync(user, home);
        await mail.RequireSameAsync();
    }

    [Fact]
    public async Task Foreign_pop3_ids_go_along_to_the_next_reference_store()
    {
        ForeignProgram.Require("mbsync", "fetchmail", "sieve-connect");
        var user = await stores.TakeUserAsync(await StartAsync("plain"));
        using var mail = new FilledMailbox(stores.Cluster, user);
        await mail.FillAsync();
        await stores.MoveAsync(user, "store-2");
        await stores.MoveAsync(user, "store-1");
        await mail.RequireSameAsync();
    }

    [Fact]
    public async Task The_dry_run_names_what_changes_and_new_pop3_ids_need_a_yes()
    {
        var user = await stores.TakeUserAsync(await stores.DovecotAsync("odd", Mdbox, more: OddUidls));
        var to = await stores.DovecotAsync("no-dots", more: "mail_plugins =\n");
        await stores.Cluster.DeliverAsync(user, "one");
        await stores.DoveadmAsync("odd", "mailbox", "create", "-u", user, "v1.2");
        var preview = await stores.RunAsync(0, "user", "move", user, to, "--dry-run");
        Assert.Contains("These folders get other names, so mail clients fetch them again: v1.2 (to v1_2).", preview, StringComparison.Ordinal);
        Assert.Contains("POP3 ids are kept only if no-dots has the same pop3_uidl_format", preview, StringComparison.Ordinal);

        var refusal = await stores.RunAsync(1, "user", "move", user, to);
        Assert.Contains("1 of 1 messages would get another POP3 id", refusal, StringComparison.Ordinal);
        Assert.DoesNotContain("is on hold", refusal, StringComparison.Ordinal);
        await stores.MoveAsync(user, to, "--accept-new-uidls");
        Assert.Equal(["one"], await stores.Cluster.IdsAsync(user));
    }

    private async Task<string> StartAsync(string store) => store switch
    {
        "maildir" => await stores.DovecotAsync(store),
        "mdbox" => await stores.DovecotAsync(store, Mdbox),
        "plain" => await stores.DovecotAsync(store, Mdbox, hasDoveadm: false, more: OddUidls),
        "cyrus" => await stores.CyrusAsync(),
        "from-plain" => await stores.DovecotAsync(store, importsFrom: await StartAsync("plain"), keepsOddUidls: true),
        "from-cyrus" => await stores.DovecotAsync(store, importsFrom: await StartAsync("cyrus"), more: Formats[store]),
        "from-store-1" => await stores.DovecotAsync(store, importsFrom: "store-1", more: Formats[store]),
        _ => store,
    };
}
