using MailProxy.EndToEnd.Tests.Dovecot;
using MailProxy.EndToEnd.Tests.Mistakes;
using MailProxy.Routing.Tests.Contract;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Disasters;

/// <summary>Follows each section of docs/after-a-disaster.md, and the commands of docs/locate.md. The full drill has 200 users.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class DisasterTests
{
    private const string Page = "after-a-disaster.md";
    private const string Alice = "alice@example.org";
    private const string Bob = "bob@example.org";
    private const string Carol = "carol@example.org";
    private const string ToDo = "  mailproxy ";

    private static readonly Dictionary<string, string> Homes = new() { [Alice] = "store-1", [Bob] = "maildir", [Carol] = "store-2" };

    // The Dovecots can fetch from store-1 by IMAP, but not from store-2.
    private static readonly Dictionary<string, string> Next =
        new() { ["store-1"] = "maildir", ["maildir"] = "mdbox", ["mdbox"] = "store-2", ["store-2"] = "store-1" };

    public DisasterTests() => Assert.SkipUnless(
        ConsulProcess.Binary is not null && Programs.Has("dovecot") && File.Exists(DovecotOptions.SieveProgram), "needs a real Consul and Dovecot");

    [Fact]
    public async Task The_routes_are_rebuilt_from_the_stores_alone()
    {
        // In turn by slot, by home and by domain.
        var users = Enumerable.Range(0, TestScale.IsFull ? 200 : 12).Select(number => $"u{number}@example.{(number % 3 == 2 ? "com" : "org")}").ToList();
        await using var site = new DisasterSite(users);
        await site.StartAsync(users.Index().Where(one => one.Index % 3 == 1).ToDictionary(one => one.Item, one => Next.Keys.ElementAt(one.Index % 4)));
        await site.Consul.WriteAsync("domains/example.com", "mdbox");
        await site.DoAsync("slots rebalance --add store-1,store-2,maildir,mdbox");
        await site.DeliverAsync(users);
        var moved = users.Index().Where(one => one.Index % 9 < 3).ToList();
        await Parallel.ForEachAsync(moved, new ParallelOptions { MaxDegreeOfParallelism = 2 }, async (one, _) =>
        {
            var store = (string)System.Text.Json.Nodes.JsonNode.Parse(await site.DoAsync($"locate {one.Item} --json"))!["route"]!;
            for (var move = 0; move <= one.Index % 2; move++)
            {
                store = Next[store];
                await site.MoveAsync(one.Item, store);
            }
        });
        await site.DeliverAsync(users);

        await site.StopProxyAsync();
        File.Delete(site.Files["routing.json"]);
        await site.Consul.LoseDataAsync();
        await site.AwaitStoresAsync();
        await site.StartProxyAsync();
        var lines = LinesOf("Consul is lost", block: 1);
        Assert.InRange(lines.Count, 1, 5);
        foreach (var line in lines)
        {
            await site.DoAsync(line);
        }

        await site.RequireAllMailOnceAsync();
    }

    [Fact]
    public async Task A_dovecot_without_its_volume_is_critical_until_the_loss_is_accepted()
    {
        var users = Enumerable.Range(0, 5).Select(number => $"u{number}@example.org").ToList();
        await using var site = new DisasterSite(users);
        await site.StartAsync(users.ToDictionary(user => user, _ => "maildir"));
        await site.DeliverAsync(users);
        string[] counts = ["locate --all", "stores measure maildir"];
        foreach (var count in counts)
        {
            await site.DoAsync(count);
        }

        site.Stores["maildir"].EmptyDisk();
        foreach (var count in counts)
        {
            Assert.Contains("maildir has lost most of its mail", (await site.RunAsync(count)).Expect(1).Output, StringComparison.Ordinal);
            Assert.Contains($"mailproxy {count} --accept-loss", (await site.RunAsync("status")).Expect(2).Output, StringComparison.Ordinal);
            await site.DoAsync($"{count} --accept-loss");
        }

        Assert.DoesNotContain("lost most", (await site.RunAsync("status")).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task After_a_snapshot_status_asks_for_the_search_that_finds_the_mail()
    {
        await using var site = await StartAsync();
        await site.MoveAsync(Carol, "store-1");
        var snapshot = await site.Consul.SaveAsync();
        await site.MoveAsync(Alice, "store-2");
        await site.MoveAsync(Bob, "mdbox");
        await site.DeliverAsync(Alice, Bob);

        await site.Consul.RestoreAsync(snapshot);
        await Eventually.TrueAsync(async () => await site.Consul.ReadAsync("proxies/.rewound") != "", everyMilliseconds: 200);
        Assert.Contains("Consul was rolled back", (await site.RunAsync("status")).Output);
        await site.DeliverAsync(Bob);
        Assert.Contains("the mailbox is at mdbox", (await site.RunAsync($"user why {Bob} --set Stores:Health:ProbeTimeout=00:00:30")).Output);
        await MendAsync(site, LinesOf("Consul was restored from a snapshot"));

        await site.RequireAllMailOnceAsync();
        Assert.Matches("(?s)^(?!.*Consul was rolled back).*found 3 users: 3 right", (await site.RunAsync("status")).Output);
    }

    [Fact]
    public async Task A_restored_store_gets_the_mail_of_those_who_came_after_its_backup()
    {
        await using var site = await StartAsync();
        var store = site.Stores["store-1"];
        await store.BackUpAsync(site.Files["backup.tar"]);
        await site.MoveAsync(Alice, "maildir");
        await site.MoveAsync(Bob, "store-1");
        await site.MoveAsync(Carol, "store-1");
        await site.DeliverAsync(Alice);
        await store.KillAsync();
        store.EmptyDisk();

        var lines = LinesOf("A store's disk is lost");
        await site.DoAsync(lines[0]);
        Assert.Equal("store restore /backup/store-1.tar", lines[1]);
        await store.RestoreAsync(site.Files["backup.tar"]);
        await store.StartAsync();
        await site.AwaitStoresAsync();
        await site.DoAsync(lines[2]);
        await MendAsync(site, lines[3..]);

        await site.RequireAllMailOnceAsync();
    }

    [Fact]
    [Trait(Tier.Name, Tier.Long)]
    public async Task A_restore_that_goes_back_behind_a_return_or_a_merge_is_found_also_after_new_mail()
    {
        await using var site = await StartAsync();
        await site.MoveAsync(Bob, "store-1");
        var store = site.Stores["store-1"];
        await store.BackUpAsync(site.Files["backup.tar"]);
        await site.MoveAsync(Alice, "store-2");
        await site.DeliverAsync(Alice);
        await site.MoveAsync(Alice, "store-1");
        await site.DeliverAtAsync("mdbox", Bob);
        await site.DoAsync($"user merge {Bob} --from mdbox");
        await store.KillAsync();
        store.EmptyDisk();

        await store.RestoreAsync(site.Files["backup.tar"]);
        await store.StartAsync();
        await site.AwaitStoresAsync();
        await site.DeliverAsync(Alice);
        await MendAsync(site, LinesOf("Compare and repair"));

        await site.RequireAllMailOnceAsync();
    }

    [Theory]
    [InlineData("store-2")]
    [InlineData("mdbox")]
    [Trait(Tier.Name, Tier.Long)]
    public async Task A_second_merge_adds_nothing_although_mbox_changes_messages(string source)
    {
        await using var site = new DisasterSite(Homes.Keys);
        var dovecot = (RealDovecot)site.Stores["maildir"];
        dovecot.More = $"mail_location = mbox:{dovecot.Disk}/%u/mail\nmail_plugins =";
        await site.StartAsync(Homes);
        await site.DeliverAsync(Bob);
        await site.AppendAtAsync(source, Bob, "Status: RO\r\nSubject: a\r\nX-Keywords: one\r\n two\r\n\r\nStatus: x\r\n");
        await site.AppendAtAsync(source, Bob, "Subject: b\r\nContent-Length: 11\r\n\r\nFrom here\r\n");
        await site.AppendAtAsync(source, Bob, "Subject: c\r\n\r\nno end");

        Assert.Contains("3 messages and scripts were added", await site.DoAsync($"user merge {Bob} --from {source}"));

        Assert.Contains("0 messages and scripts were added", await site.DoAsync($"user merge {Bob} --from {source} --all"));
    }

    [Fact]
    public async Task Old_homes_from_a_restored_directory_are_overruled()
    {
        await using var site = await StartAsync();
        await site.MoveAsync(Alice, "store-2");
        await site.MoveAsync(Bob, "mdbox");
        await site.DeliverAsync(Alice, Bob);

        // The homes were written and the pins removed. Then the directory went back.
        await site.Consul.DeleteAsync($"users/{Alice}");
        await site.Consul.DeleteAsync($"users/{Bob}");
        await site.DeliverAsync(Alice, Bob);
        await MendAsync(site, LinesOf("The directory was restored"));

        await site.RequireAllMailOnceAsync();
    }

    [Fact]
    [Trait(Tier.Name, Tier.Long)]
    public async Task Backups_of_different_ages_are_brought_together()
    {
        await using var site = await StartAsync();
        var snapshot = await site.Consul.SaveAsync();
        await site.Stores["maildir"].BackUpAsync(site.Files["maildir.backup"]);
        await site.MoveAsync(Bob, "mdbox");
        await site.MoveAsync(Alice, "store-2");
        await site.Stores["store-1"].SaveDiskAsync(site.Files["store-1.disk"]);
        await site.DeliverAsync(Alice, Bob);
        await site.MoveAsync(Alice, "store-1");

        await site.StopProxyAsync();
        await site.Consul.RestoreAsync(snapshot);
        foreach (var (id, backup) in new[] { ("maildir", "maildir.backup"), ("store-1", "store-1.disk") })
        {
            await site.Stores[id].KillAsync();
            site.Stores[id].EmptyDisk();
            await site.Stores[id].PutDiskBackAsync(site.Files[backup]);
            await site.Stores[id].StartAsync();
        }

        await site.AwaitStoresAsync();
        await MendAsync(site, LinesOf("Everything is from backups of different ages"));
        await site.StartProxyAsync();

        await site.RequireAllMailOnceAsync();
    }

    [Fact]
    public async Task Looking_creates_nothing_and_an_erased_user_can_be_restored()
    {
        await using var site = await StartAsync();
        await site.DoAsync(LinesOf("One user", page: "locate.md")[0]);
        await site.DoAsync(LinesOf("Everybody", page: "locate.md")[0]);
        Assert.Equal([Bob], System.IO.Directory.GetDirectories(site.Stores["maildir"].Disk).Select(Path.GetFileName));
        Assert.Empty(System.IO.Directory.GetFileSystemEntries(site.Stores["mdbox"].Disk));
        await site.MoveAsync(Alice, "maildir");
        await site.MoveAsync(Alice, "mdbox");
        await site.DeliverAsync(Alice);

        foreach (var line in LinesOf("Erase", page: "locate.md"))
        {
            await site.DoAsync(line);
        }

        foreach (var store in site.Stores.Values)
        {
            Assert.Empty(await store.LookAsync(Alice));
        }

        await site.DoAsync($"set-aside restore {Alice}");
        await site.DoAsync($"user unlock {Alice}");
        await site.RequireAllMailOnceAsync();
    }

    [Fact]
    public async Task A_name_that_a_Dovecot_takes_for_a_users_is_erased_only_when_that_user_is_gone()
    {
        const string Erase = "user erase bob@old.example --confirm bob@old.example";
        await using var site = new DisasterSite(Homes.Keys);
        var dovecot = (RealDovecot)site.Stores["maildir"];
        dovecot.More = $"mail_location = maildir:{dovecot.Disk}/%n/Maildir";
        await site.StartAsync(Homes);
        await site.DeliverAsync(Bob);

        Assert.Contains($"opens the mail of {Bob}", (await site.RunAsync(Erase)).Expect(1).Output);
        await site.RequireAllMailOnceAsync();

        site.Users.Remove(Bob);
        site.WriteDirectory(new(Homes.Where(home => home.Key != Bob)));
        Assert.Contains("at maildir: 1 messages", await site.DoAsync(Erase));
    }

    private static List<string> LinesOf(string heading, int block = 0, string page = Page) =>
        [.. PageBlock.Read(page, heading)[block].Text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line["mailproxy ".Length..])];

    private static async Task<DisasterSite> StartAsync()
    {
        var site = new DisasterSite(Homes.Keys);
        try
        {
            await site.StartAsync(Homes);
            await site.DeliverAsync(Homes.Keys);
            return site;
        }
        catch
        {
            await site.DisposeAsync();
            throw;
        }
    }

    // "Compare and repair": run what the search prints, and repeat it until all is right.
    private static async Task MendAsync(DisasterSite site, List<string> lines)
    {
        var search = await site.RunAsync(Assert.Single(lines));
        for (var round = 0; round < 3 && search.ExitCode != 0; round++)
        {
            foreach (var line in search.Output.Split('\n').Where(line => line.StartsWith(ToDo, StringComparison.Ordinal)))
            {
                await site.DoAsync(line[ToDo.Length..]);
            }

            search = await site.RunAsync(LinesOf("Compare and repair")[0]);
        }

        search.Expect(0);
    }
}
