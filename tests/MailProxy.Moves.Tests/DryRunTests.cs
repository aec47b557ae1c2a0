using MailProxy.Moves.Bulk;
using MailProxy.Moves.ForeignStores;
using MailProxy.Operations.Moving;
using MailProxy.Operations.OldCopies;
using static MailProxy.Moves.Tests.MoveRig;

namespace MailProxy.Moves.Tests;

/// <summary>What a dry run finds, and what a move does about it.</summary>
public sealed class DryRunTests
{
    private const string Script = "require \"fileinto\"; fileinto \"INBOX.Work\";";

    private static readonly MoveUserRequest DryRun = Move with { DryRun = true };

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_new_dovecot_that_does_not_reach_the_old_store_is_named_with_its_log(bool isDryRun)
    {
        await using var rig = await StartAsync(Kind.Imap, Kind.Mdbox);
        ((MemoryDovecot)rig.New).ImapcHost = null;

        Assert.Matches("new does not reach old .*The source cannot be reached.* imapc_host", await rig.FailAsync(Move with { DryRun = isDryRun }));
    }

    [Theory, InlineData("My%20Mail", true), InlineData("50%", true), InlineData("Half", false)]
    public async Task A_percent_sign_in_a_name_is_foretold_between_dovecots(string folder, bool isNamed)
    {
        await using var rig = await StartAsync(Kind.Maildir, Kind.Mdbox);
        rig.Old.Deliver(Alice, "p", folder);

        var output = await rig.DoAsync(DryRun);

        Assert.Equal(isNamed, output.Contains($"Rename these folders first: {folder}.", StringComparison.Ordinal));
    }

    [Theory, InlineData(Kind.Mdbox), InlineData(Kind.Imap)]
    public async Task A_folder_that_goes_between_its_status_and_its_opening_is_left_out(Kind from)
    {
        await using var rig = await StartAsync(from, Kind.Mdbox);
        var whole = rig.Old.Disk[Alice];
        void Remove() => rig.Old.Disk[Alice] = whole with { Folders = whole.Folders.Remove("Work") };

        // Dovecot may answer STATUS from its index of folders, which still has a folder that another session has just renamed.
        rig.Before(["old EXAMINE \"Work\""], Remove);
        rig.Before(["old EXAMINE \"Work\"", "old STATUS \"Work\""], () =>
        {
            rig.Old.Disk[Alice] = whole;
            rig.Before(["old EXAMINE \"Work\""], Remove);
        });

        Assert.Contains("2 messages", await rig.DoAsync(DryRun));
    }

    [Fact]
    public async Task A_command_that_doveadm_refuses_is_no_empty_answer()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        ((MemoryDovecot)rig.Old).Forbidden = ["mailboxPath"];

        Assert.Contains("old: doveadm does not take the command mailboxPath", await rig.FailAsync(DryRun));
    }

    [Fact]
    public async Task A_server_that_opens_the_proxies_own_mailbox_for_every_user_is_refused()
    {
        await using var rig = await StartAsync(Kind.Imap, Kind.Reference);
        rig.Old.IgnoresAuthorizationIdentity = true;

        Assert.Contains("every user would get the mailbox of proxy", await rig.FailAsync(Move));

        Assert.Equal(["INBOX"], rig.Old.Disk["proxy"].Folders.Keys);
        Assert.Empty(rig.New.Snapshot());
    }

    [Fact]
    public async Task A_mailbox_that_only_looks_like_the_proxies_own_can_move()
    {
        await using var rig = await StartAsync(Kind.Imap, Kind.Reference);
        rig.Old.Disk.Delete(Alice, "Work");

        await rig.DoAsync(Move);

        Assert.Equal("a b", rig.New.Bodies(Alice));
    }

    [Theory, InlineData(1969, true), InlineData(2037, false), InlineData(2200, true)]
    public async Task A_date_that_dovecot_cannot_keep_is_named(int year, bool isNamed)
    {
        await using var rig = await StartAsync(Kind.Imap, Kind.Mdbox);
        var date = new DateTimeOffset(year, 7, 2, 0, 0, 0, TimeSpan.Zero);
        rig.Old.Disk[Alice, "Work"] = rig.Old.Disk[Alice, "Work"].Append(new(1, MemoryStore.ContentOf("odd"), "", date));

        Assert.Equal(isNamed, (await rig.DoAsync(DryRun)).Contains("may get another: UID 2 of Work", StringComparison.Ordinal));
    }

    [Theory, InlineData(Kind.Reference), InlineData(Kind.Mdbox)]
    public async Task A_rule_follows_its_folder_and_a_purge_then_deletes_the_old_script(Kind to)
    {
        await using var rig = await StartAsync(Kind.Imap, to);
        (rig.Old.Prefix, rig.Old.Separator) = ("INBOX.", '.');
        rig.Old.Disk[Alice] = rig.Old.Disk[Alice] with { Scripts = new(UserScripts.None.Texts.Add("main", Script), "main") };

        Assert.Contains("line 1 of the Sieve script 'main' ('INBOX.Work')", await rig.DoAsync(Move with { Purge = true }));

        var scripts = rig.New.Disk[Alice].Scripts;
        Assert.Equal(("main", Script), (scripts.Active, scripts.Texts["main-before-move"]));
        Assert.Equal(Script.Replace("INBOX.", "", StringComparison.Ordinal), scripts.Texts["main"]);
        Assert.Empty(rig.Old.Disk[Alice].Scripts.Texts);
    }

    [Fact]
    public async Task The_summary_keeps_rules_that_follow_their_folders_apart_from_scripts_that_need_work()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Reference);
        (rig.Old.Prefix, rig.Old.Separator) = ("INBOX.", '.');
        rig.Users.Known = [Alice, "bob@example.org"];
        rig.Old.Deliver("bob@example.org", "x");
        foreach (var (user, script) in new[] { (Alice, Script), ("bob@example.org", "require \"unheard-of\";") })
        {
            rig.Old.Disk[user] = rig.Old.Disk[user] with { Scripts = new(UserScripts.None.Texts.Add("main", script), "main") };
        }

        var output = await rig.DoAsync(new MoveDomainRequest { Domain = "example.org", Store = "new", DryRun = true, Parallel = 1 });

        Assert.Contains($"  rules-follow: 1 users can move ({Alice})", output);
        Assert.Contains("  scripts: 1 users can move (bob@example.org)", output);
    }

    [Fact]
    public async Task A_new_dovecot_without_pop3_is_named_by_the_dry_run_and_by_the_move()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        rig.New.Meta.Remove("pop3");
        await rig.RegisterAsync(rig.New);

        Assert.Matches("new registers no port for POP3.*--accept-new-uidls", await rig.DoAsync(DryRun));
        Assert.Matches("new registers no port for POP3.*--accept-new-uidls", await rig.FailAsync(Move));

        await rig.DoAsync(Move with { AcceptNewUidls = true });
    }

    [Fact]
    public async Task A_script_that_managesieve_does_not_list_moves_too()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Reference);
        ((MemoryDovecot)rig.Old).HandWrittenScript = "discard;";

        await rig.DoAsync(Move);

        var scripts = rig.New.Disk[Alice].Scripts;
        Assert.Equal("discard;", scripts.Texts[scripts.Active]);
    }

    [Theory]
    [InlineData(Kind.Reference, Kind.Mdbox)]
    [InlineData(Kind.Maildir, Kind.Mdbox)]
    [InlineData(Kind.Mdbox, Kind.Reference)]
    [InlineData(Kind.Imap, Kind.Maildir)]
    [InlineData(Kind.Imap, Kind.Reference)]
    public async Task A_damaged_message_is_named_and_can_stay_behind(Kind from, Kind to)
    {
        await using var rig = await StartAsync(from, to);
        rig.Old.Deliver(Alice, "c");
        rig.Old.Damaged.Add("b");

        // The last line is what a job's record keeps.
        Assert.Contains($"old cannot read mail of {Alice}: UID 2 of INBOX (NO", (await rig.FailAsync(Move)).Trim().Split('\n')[^1]);
        Assert.Contains("is damaged, and would stay behind", await rig.DoAsync(DryRun with { SkipDamaged = true }));
        Assert.Contains("is damaged, and stays at old", await rig.DoAsync(Move with { SkipDamaged = true }));

        Assert.Equal(("a b c", "a c"), (rig.Old.Bodies(Alice), rig.New.Bodies(Alice)));
    }

    [Theory, InlineData(Kind.Reference), InlineData(Kind.Maildir)]
    public async Task The_good_copy_of_a_skipped_message_does_not_count_as_deleted_by_the_user(Kind first)
    {
        await using var rig = await StartAsync(first, Kind.Mdbox);
        await rig.DoAsync(Move);
        rig.New.Damaged.Add("b");

        await rig.DoAsync(Move with { Store = "old", SkipDamaged = true });

        Assert.True(Assert.Single((await Commands.RigCommands.AskAsync(rig, new SetAsideRequest())).Files).IsDoubtful);
    }

    [Fact]
    public async Task A_skipped_message_that_is_repaired_does_not_end_after_a_purge()
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Mdbox);
        rig.Old.Damaged.Add("b");
        await rig.DoAsync(Move with { SkipDamaged = true });
        rig.Old.Damaged.Clear();

        await rig.RunAsync(new PurgeUserRequest { User = Alice }, default);

        var isSetAside = (await Commands.RigCommands.AskAsync(rig, new SetAsideRequest())).Files.Any(file => file.IsDoubtful);
        Assert.True(isSetAside || rig.Old.Bodies(Alice) == "a b" || rig.New.Bodies(Alice) == "a b");
    }

    [Fact]
    public async Task A_store_that_reads_hardly_anything_keeps_its_user()
    {
        await using var rig = await StartAsync(Kind.Imap, Kind.Reference);
        foreach (var body in Enumerable.Range(0, 21).Select(number => $"m{number}"))
        {
            rig.Old.Deliver(Alice, body);
            rig.Old.Damaged.Add(body);
        }

        Assert.Contains("So many are not left behind", await rig.FailAsync(Move with { SkipDamaged = true }));
    }

    [Fact]
    public async Task A_message_that_an_earlier_move_has_flagged_is_copied_once_it_is_repaired()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        rig.Old.Flag(Alice, 1, DamageSearch.Keyword, "Work");
        rig.Old.Damaged.Add("b");

        await rig.DoAsync(Move with { SkipDamaged = true });

        Assert.Equal("w", rig.New.Bodies(Alice, "Work"));
    }

    [Fact]
    public async Task A_script_by_hand_that_the_last_pass_cannot_read_undoes_the_move()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Reference);
        ((MemoryDovecot)rig.Old).HandWrittenScript = "discard;";
        rig.AtStep("freezing", () => ((MemoryDovecot)rig.Old).Forbidden = ["fsGet"]);

        Assert.Contains("the move is undone", await rig.FailAsync(Move));
    }

    [Fact]
    public async Task The_scripts_that_dsync_has_copied_stay_if_the_old_store_cannot_list_them()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        rig.Old.Meta.Remove("sieve");
        await rig.RegisterAsync(rig.Old);
        rig.Old.Separator = '.';
        rig.Old.Deliver(Alice, "x", "Work/2019");
        ((MemoryDovecot)rig.Old).HandWrittenScript = "keep;";
        rig.Old.Disk[Alice] = rig.Old.Disk[Alice] with { Scripts = new(UserScripts.None.Texts.Add("main", "keep;").Add("part", "stop;"), "main") };

        Assert.Contains("Sieve scripts are copied unchanged", await rig.DoAsync(Move));

        Assert.Equal(["main", "part"], rig.New.Disk[Alice].Scripts.Texts.Keys.Order());
    }

    [Fact]
    public async Task A_dry_run_of_many_users_ends_with_a_summary_by_cause()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Reference);
        rig.Users.Known = [Alice, "bob@example.org"];
        rig.Old.Deliver("bob@example.org", "x", new string('x', 501));

        var output = await rig.DoAsync(new MoveDomainRequest { Domain = "example.org", Store = "new", DryRun = true, Parallel = 1 });

        Assert.Contains("Of 2 users, 1 can move and 1 cannot. By cause:\n  names: 1 users cannot move (bob@example.org)", output);
    }

    [Fact]
    public async Task A_small_move_between_dovecots_needs_few_requests_and_logins()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);

        await rig.DoAsync(Move);

        Assert.InRange(rig.Network.Requests.Count(request => request.Contains(" doveadm ", StringComparison.Ordinal)), 1, 12);
        Assert.InRange(rig.Network.Requests.Count(request => request.Contains(" AUTHENTICATE ", StringComparison.Ordinal)), 1, 9);
    }

    [Fact]
    public async Task A_move_that_waits_lends_its_turn_and_never_waits_for_it_again()
    {
        var turns = new WorkTurns(1);
        var proxies = new TaskCompletionSource();
        await turns.TakeAsync(default);
        var (second, third) = (turns.TakeAsync(default), turns.TakeAsync(default));

        var lending = turns.LendAsync(proxies.Task);
        await second;
        proxies.SetResult();
        await lending;
        turns.Give();

        Assert.False(third.IsCompleted);
        turns.Give();
        await third;
    }
}
