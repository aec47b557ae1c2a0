using MailProxy.Operations.Locating;
using MailProxy.Operations.Moving;
using MailProxy.Operations.OldCopies;
using static MailProxy.Moves.Tests.MoveRig;

namespace MailProxy.Moves.Tests.Commands;

/// <summary>What no move carries, and stores that commands cannot use in the usual way.</summary>
public sealed class WholeStoreTests
{
    private const string Bob = "bob@example.org";
    private const string SwitchOff = "Set it offline, and keep it until";
    private const string LeftOut = "cloud was left out";

    private static readonly DrainStoreRequest Drain = new() { Store = "old" };

    [Fact]
    public async Task A_store_is_not_to_be_switched_off_until_its_public_mail_is_at_the_new_store()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        rig.Old.Deliver(MemoryStore.Public, "one", "Public/News");
        rig.Old.Deliver(MemoryStore.Public, "two", "Public/News");
        const string Before = "No move copies the public folders of old: Public/News (2 messages)";
        Assert.Contains(Before, await rig.DoAsync(Move with { DryRun = true }));
        Assert.Contains(Before, await rig.DoAsync(Drain with { DryRun = true }));
        rig.New.Deliver(MemoryStore.Public, "one", "Public/Renamed");
        rig.New.Deliver(MemoryStore.Public, "ten", "Public/Renamed");
        await rig.PutAsync($"users/{Alice}", "new");
        await rig.DoAsync(new MergeUserRequest { User = Alice, From = "old" });

        var output = await rig.FailAsync(Drain);

        Assert.Contains("Only old has this mail in public folders: Public/News (1 messages)", output);
        Assert.DoesNotContain(SwitchOff, output);
        rig.New.Deliver(MemoryStore.Public, "two", "Public/Renamed");
        Assert.Contains(SwitchOff, await rig.DoAsync(Drain));
    }

    [Fact]
    public async Task A_public_message_does_not_pass_because_the_new_store_has_used_its_uid()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        rig.Old.Deliver(MemoryStore.Public, "copied", "Public/Orders");
        rig.New.Disk[MemoryStore.Public] = rig.Old.Disk[MemoryStore.Public];
        rig.Old.Deliver(MemoryStore.Public, "uncopied", "Public/Orders");
        rig.New.Deliver(MemoryStore.Public, "done", "Public/Orders");
        rig.New.Expunge(MemoryStore.Public, 2, "Public/Orders");

        var output = await rig.FailAsync(Drain);

        Assert.Contains("Only old has this mail in public folders: Public/Orders (1 messages)", output);
    }

    [Fact]
    public async Task A_drain_ends_by_naming_the_domains_whose_keys_still_lead_to_the_store()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        await rig.PutAsync("domains/example.org", "old");
        await rig.PutAsync("domains/example.net", "new");

        Assert.Contains("would still be routed to old: example.org. Run 'mailproxy domain move", await rig.DoAsync(Drain));

        await rig.PutAsync("domains/example.org", "new");
        Assert.DoesNotContain("domain move", await rig.DoAsync(Drain));
    }

    [Theory, InlineData(Kind.Mdbox), InlineData(Kind.Reference)]
    public async Task A_move_of_a_domain_names_the_users_whose_mail_its_key_has_left_behind(Kind kind)
    {
        await using var rig = await StartAsync(kind, kind);
        rig.Old.Deliver(Bob, "b");
        await rig.DoAsync(Move);
        await rig.PutAsync("domains/example.org", "new");

        var output = await rig.FailAsync(new MoveDomainRequest { Domain = "example.org", Store = "new" });

        Assert.Matches($"old has mail of 1 users .*: {Bob}.*locate --all --pin", output);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_move_of_a_misspelt_domain_gives_a_warning(bool isDryRun)
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        rig.Users.ForeignDomain = "exmaple.org";

        // The pause after a domain's key is written.
        rig.Clock.Skips = TimeSpan.FromSeconds(2);
        var move = new MoveDomainRequest { Domain = "exmaple.org", Store = "new", DryRun = isDryRun, Parallel = 1 };
        Assert.Contains("Warning: the directory does not list the domain exmaple.org.", await rig.DoAsync(move));
        Assert.DoesNotContain("Warning", await rig.DoAsync(move with { Domain = "example.net" }));
    }

    [Theory, InlineData(Kind.Maildir), InlineData(Kind.Mdbox)]
    public async Task A_further_user_of_a_drain_costs_the_dovecots_few_processes(Kind kind)
    {
        // The first moves also learn facts about the stores. How many of them do depends on their order, so the averages are rounded.
        const int Further = 20;
        var (few, more) = (await CountAsync(users: 6), await CountAsync(users: 6 + Further));

        Assert.Equal(kind == Kind.Maildir ? 6 : 7, Math.Round((double)(more.Requests - few.Requests) / Further));
        Assert.Equal(9, Math.Round((double)(more.Logins - few.Logins) / Further));

        async Task<(int Requests, int Logins)> CountAsync(int users)
        {
            await using var rig = await StartAsync(kind, kind);
            for (var number = 1; number < users; number++)
            {
                rig.Old.Deliver($"user{number}@example.org", "a");
                rig.Old.Deliver($"user{number}@example.org", "b", "Work");
            }

            await rig.DoAsync(Drain with { Parallel = 1 });
            int CountWith(string word) => rig.Network.Requests.Count(request => request.Contains(word, StringComparison.Ordinal));
            return (CountWith(" doveadm "), CountWith(" AUTH"));
        }
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_drain_logs_in_again_only_as_users_who_saw_folders_of_others(bool hasPublicFolder)
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        const int Users = 12;
        for (var number = 1; number < Users; number++)
        {
            rig.Old.Deliver($"user{number}@example.org", "b");
        }

        if (hasPublicFolder)
        {
            rig.Old.Deliver(MemoryStore.Public, "one", "Public/News");
        }

        var output = hasPublicFolder ? await rig.FailAsync(Drain) : await rig.DoAsync(Drain);

        var atOld = rig.Network.Requests.FindAll(request => request.StartsWith("old ", StringComparison.Ordinal));
        var afterLastMark = atOld.Skip(atOld.FindLastIndex(request => request.Contains(" APPEND ", StringComparison.Ordinal)));
        var logins = afterLastMark.Count(request => request.Contains(" AUTHENTICATE ", StringComparison.Ordinal));
        Assert.Equal(hasPublicFolder, logins >= Users);
        Assert.Equal(hasPublicFolder, output.Contains("Only old has this mail in public folders", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_reference_store_is_not_to_be_switched_off_while_it_keeps_doubtful_files()
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        rig.Old.Deliver(Bob, "b");
        await rig.PutAsync($"locks/{Bob}", "closed");
        await rig.DoAsync(new EraseUserRequest { User = Bob, Confirm = Bob });

        var output = await rig.FailAsync(Drain);

        Assert.Contains("old keeps 1 set-aside files", output);
        Assert.DoesNotContain(SwitchOff, output);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Each_way_to_move_names_the_aliases_of_an_smtp_store_once(bool isDryRun)
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        rig.Old.Meta["smtp"] = "25";
        await rig.RegisterAsync(rig.Old);
        rig.Old.Deliver(Bob, "b");
        rig.Old.Deliver("carol@example.org", "c");

        Assert.Contains("To move anyway, add --accept-loss aliases", await rig.FailAsync(Move));
        Assert.Contains("To move anyway, add --accept-loss aliases", await rig.FailAsync(Drain));
        Assert.Empty(rig.New.Disk.Users);

        string[] outputs =
        [
            await rig.DoAsync(Move with { DryRun = isDryRun, AcceptLoss = ["aliases"] }),
            await rig.DoAsync(Drain with { DryRun = isDryRun, AcceptLoss = ["aliases"] }),
        ];

        Assert.All(outputs, output => Assert.Single(output.Split("By cause:")[0].Split('\n'), line => line.Contains("The aliases of old")));
    }

    [Fact]
    public async Task Each_command_leaves_out_a_store_without_mailboxes_and_says_so()
    {
        await using var rig = await StartWithCloudAsync();
        await rig.DoAsync(Move);
        await rig.PutAsync($"users/{Alice}", "old");

        Assert.Contains(LeftOut, await rig.DoAsync(new LocateRequest { All = true, Pin = true, LogIn = true }));
        Assert.Equal("new", await rig.WhereAsync());
        Assert.Contains(LeftOut, await rig.DoAsync(new LocateRequest { User = Alice }));
        Assert.Contains(LeftOut, await rig.DoAsync(new ServeUserRequest { User = Alice, Store = "new" }));
        Assert.Contains(LeftOut, await rig.DoAsync(new PurgeUserRequest { User = Alice }));
        Assert.Contains(LeftOut, await rig.DoAsync(new PurgeStoreRequest { Store = "cloud", OlderThan = "0d" }));
        await rig.PutAsync($"locks/{Alice}", "closed");
        Assert.Contains(LeftOut, await rig.DoAsync(new EraseUserRequest { User = Alice, Confirm = Alice }));
    }

    [Fact]
    public async Task A_user_of_a_store_without_mailboxes_is_never_pinned_to_leftover_mail()
    {
        await using var rig = await StartWithCloudAsync();
        await rig.PutAsync($"users/{Alice}", "cloud");
        await rig.PutAsync($"users/{Bob}", "cloud");

        Assert.Contains("may lack the mail at old", await rig.FailAsync(new LocateRequest { All = true, Pin = true }));

        Assert.Equal("cloud", await rig.WhereAsync());
        await rig.DoAsync(new LocateRequest { User = Bob });
    }

    [Fact]
    public async Task Late_mail_is_merged_from_a_store_that_is_set_offline()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        await rig.DoAsync(Move);
        rig.Old.Deliver(Alice, "late");
        await rig.PutAsync("stores/old", """{"state":"offline"}""");

        await rig.DoAsync(new MergeUserRequest { User = Alice, From = "old" });

        Assert.Equal("a b late", rig.New.Bodies(Alice));
        await rig.DoAsync(new LocateRequest { All = true });
    }

    private static async Task<MoveRig> StartWithCloudAsync()
    {
        var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        var cloud = new MemoryStore(rig.Network, "cloud");
        cloud.Meta.Clear();
        cloud.Meta["smtp"] = "25";
        await rig.RegisterAsync(cloud);
        return rig;
    }
}
