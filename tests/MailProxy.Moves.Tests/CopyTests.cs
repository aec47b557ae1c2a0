using MailProxy.Moves.ForeignStores;
using static MailProxy.Moves.Tests.MoveRig;

namespace MailProxy.Moves.Tests;

public sealed class CopyTests
{
    [Theory, ClassData(typeof(Pairs))]
    public async Task A_move_keeps_mail_uids_flags_dates_subscriptions_and_scripts(Kind from, Kind to)
    {
        await using var rig = await StartAsync(from, to);
        rig.Old.Deliver(Alice, "u", "Büro/\"Q\" & A");
        rig.Old.Deliver(Alice, "gone");
        rig.Old.Expunge(Alice, 3);
        rig.Old.Flag(Alice, 2, @"\Seen $Label");
        var scripts = new UserScripts(UserScripts.None.Texts.Add("grün", "# für\r\nkeep;").Add("other", "stop;"), "grün");
        var before = rig.Old.Disk[Alice] = rig.Old.Disk[Alice] with { Scripts = scripts, Subscriptions = ["Work"] };
        rig.Clock.Advance(TimeSpan.FromMinutes(1));

        await rig.DoAsync(Move);

        Assert.Equal("new", await rig.WhereAsync());
        Assert.Equal(Describe(before), Describe(rig.New.Disk[Alice]));
        Assert.Equal("a b", rig.Old.Bodies(Alice));
        Assert.True(rig.New.Deliver(Alice, "next"));
    }

    [Theory, ClassData(typeof(Pairs))]
    public async Task The_last_pass_brings_what_the_user_has_changed_since_the_first(Kind from, Kind to)
    {
        await using var rig = await StartAsync(from, to);
        rig.AtStep("confirming", () =>
        {
            rig.Old.Expunge(Alice, 1);
            rig.Old.Flag(Alice, 2, @"\Answered");
            rig.Old.Deliver(Alice, "c");
            rig.Old.Disk[Alice, "Done"] = rig.Old.Disk[Alice, "Work"];
            rig.Old.Disk.Delete(Alice, "Work");
        });

        await rig.DoAsync(Move);

        Assert.Equal(("b c", "w"), (rig.New.Bodies(Alice), rig.New.Bodies(Alice, "Done")));
        Assert.Equal(@"\Answered", rig.New.Disk[Alice, "INBOX"].Messages[2].Flags);
        Assert.False(rig.New.Disk.Has(Alice, "Work"));
    }

    [Theory, ClassData(typeof(Pairs))]
    public async Task A_dry_run_changes_nothing(Kind from, Kind to)
    {
        await using var rig = await StartAsync(from, to);
        var before = rig.Old.Snapshot();

        Assert.Contains("can move from old to new", await rig.DoAsync(Move with { DryRun = true }));

        Assert.Same(before, rig.Old.Snapshot());
        Assert.Equal(StoredUser.None, rig.New.Disk[Alice]);
        Assert.Equal("old", await rig.WhereAsync());
    }

    [Theory]
    [InlineData(Kind.Reference, Kind.Reference)]
    [InlineData(Kind.Reference, Kind.Mdbox)]
    [InlineData(Kind.Mdbox, Kind.Maildir)]
    [InlineData(Kind.Maildir, Kind.Reference)]
    public async Task A_user_moves_back_onto_the_old_copy(Kind from, Kind to)
    {
        await using var rig = await StartAsync(from, to);
        await rig.DoAsync(Move);
        rig.New.Deliver(Alice, "c");
        rig.New.Expunge(Alice, 1);

        await rig.DoAsync(Move with { Store = "old" });

        Assert.Equal(("old", "b c"), (await rig.WhereAsync(), rig.Old.Bodies(Alice)));
        Assert.False(rig.Old.Disk.Has(Alice, OldCopy.Mark));
    }

    [Fact]
    public async Task Folders_lose_the_prefix_and_the_separator_of_the_old_server()
    {
        await using var rig = await StartAsync(Kind.Imap, Kind.Reference);
        rig.Old.Prefix = "INBOX.";
        rig.Old.Separator = '.';
        rig.Old.Deliver(Alice, "p", "Work/Plans");

        Assert.Contains("These folders get other names", await rig.DoAsync(Move));

        Assert.Equal("p", rig.New.Bodies(Alice, "Work/Plans"));
    }

    [Fact]
    public async Task A_reference_store_keeps_pop3_ids_that_follow_no_formula()
    {
        await using var rig = await StartAsync(Kind.Imap, Kind.Reference);
        rig.Old.UidlFormat = (_, uid) => $"id-{100 - uid}";

        await rig.DoAsync(Move);

        Assert.Equal("id-98", rig.New.UidlOf(Alice, rig.New.Disk[Alice, "INBOX"].UidValidity, 2));
    }

    [Fact]
    public async Task A_large_folder_is_pushed_in_batches_and_only_once()
    {
        await using var rig = await StartAsync(Kind.Imap, Kind.Reference);
        Assert.All(Enumerable.Range(0, 300), number => Assert.True(rig.Old.Deliver(Alice, $"m{number}")));

        await rig.DoAsync(Move);

        Assert.Equal(rig.Old.Bodies(Alice), rig.New.Bodies(Alice));
        Assert.Equal(3, rig.Network.Requests.Count(request => request.StartsWith("new POST push/", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_message_that_is_expunged_while_it_is_fetched_is_left_out()
    {
        await using var rig = await StartAsync(Kind.Imap, Kind.Reference);
        rig.Network.Before("old UID FETCH 1,2 ", () => rig.Old.Expunge(Alice, 1));

        await rig.DoAsync(Move);

        Assert.Equal("b", rig.New.Bodies(Alice));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task An_empty_inbox_that_a_maildir_cannot_replace_gets_the_old_stores_ids(bool hasHadMail)
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Maildir);
        rig.New.Open(Alice, "INBOX");
        if (hasHadMail)
        {
            rig.New.Deliver(Alice, "test");
            rig.New.Expunge(Alice, 1);
        }

        await rig.DoAsync(Move);

        Assert.Equal("a b", rig.New.Bodies(Alice));
        Assert.Equal(rig.Old.Disk[Alice, "INBOX"].UidValidity, rig.New.Disk[Alice, "INBOX"].UidValidity);
    }

    [Theory]
    [InlineData(2, 40)]
    [InlineData(3, 640)]
    public async Task Two_stalls_fit_into_a_hold_and_the_third_attempt_has_time_for_a_large_folder(int stalls, int seconds)
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        ((MemoryDovecot)rig.New).StallingBackups = stalls;

        await rig.DoAsync(Move);

        Assert.Equal(seconds, ((MemoryDovecot)rig.New).StalledSeconds);
    }

    [Theory]
    [InlineData("Couldn't lock /home/alice/.dovecot-sync.lock")]
    [InlineData("Failed to lock mailbox Work for dsyncing: file_create_locked(/home/alice/Maildir/.Work/.dovecot-box-sync.lock) failed")]
    public async Task Waiting_for_the_lock_of_an_earlier_backup_uses_up_no_attempts(string error)
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        ((MemoryDovecot)rig.New).LockedBackups = 10;
        ((MemoryDovecot)rig.New).LockError = error;

        Assert.Contains("Waiting until an earlier copy", await rig.DoAsync(Move));

        Assert.Equal("a b", rig.New.Bodies(Alice));
    }

    [Theory, ClassData(typeof(Pairs))]
    public async Task The_same_move_makes_the_same_requests(Kind from, Kind to)
    {
        await using var first = await StartAsync(from, to);
        await using var second = await StartAsync(from, to);

        await first.DoAsync(Move with { Purge = true });
        await second.DoAsync(Move with { Purge = true });

        Assert.Equal(first.Network.Requests, second.Network.Requests);
    }

    private static List<string> Describe(StoredUser user) =>
    [
        .. user.Folders.Select(folder => $"{folder.Key} {folder.Value.UidValidity} {folder.Value.UidNext}"),
        .. from folder in user.Folders
           from message in folder.Value.Messages
           select $"{folder.Key} {message.Key} {message.Value.Flags} {message.Value.Date:O} {message.Value.Content}",
        .. user.Subscriptions,
        .. user.Scripts.Texts.Select(script => $"{script}").Order(),
        user.Scripts.Active,
    ];
}
