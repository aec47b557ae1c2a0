using MailProxy.Moves.Tests.Commands;
using MailProxy.Operations.Locating;
using MailProxy.Operations.Moving;
using MailProxy.Operations.OldCopies;
using static MailProxy.Moves.Tests.MoveRig;

namespace MailProxy.Moves.Tests;

/// <summary>What is deleted is saved first, and leaves its file only if the live store returns it afterwards.</summary>
public sealed class SaveAndVerifyTests
{
    private static readonly PurgeUserRequest Purge = new() { User = Alice };
    private static readonly RestoreSetAsideRequest Restore = new() { User = Alice };

    public static TheoryData<Kind, Kind, string> Deleters => new()
    {
        { Kind.Mdbox, Kind.Maildir, "old doveadm purge" },
        { Kind.Imap, Kind.Mdbox, "old UID EXPUNGE 1,2" },
        { Kind.Maildir, Kind.Reference, "old doveadm purge" },
        { Kind.Reference, Kind.Mdbox, "old POST left-behind" },
    };

    [Theory, MemberData(nameof(Deleters))]
    public async Task Live_mail_that_a_purge_makes_unreadable_stays_set_aside(Kind from, Kind to, string deletion)
    {
        await using var rig = await StartAsync(from, to);
        rig.Network.Before(deletion, () => rig.New.Damaged.Add("b"));

        Assert.Contains($"mailproxy set-aside restore {Alice}", await rig.FailAsync(Move with { Purge = true }));

        Assert.Equal([(3, SetAsideCauses.Unexplained)], await FilesAsync(rig));
        await rig.DoAsync(Restore);
        Assert.Equal("a b b", rig.New.Bodies(Alice));
    }

    [Theory, MemberData(nameof(Deleters))]
    public async Task A_live_folder_that_empties_with_the_old_one_stops_a_bulk_purge(Kind from, Kind to, string deletion)
    {
        await using var rig = await StartAsync(from, to);
        rig.Old.Deliver("bob@example.org", "his");
        await rig.DoAsync(Move);
        await rig.DoAsync(Move with { User = "bob@example.org" });
        rig.Network.Before(deletion, () => rig.New.Expunge(Alice, 1, "Work"));
        using var folder = new Testing.TempDirectory();
        await File.WriteAllLinesAsync(folder.File("users"), [Alice, "bob@example.org"], RigCommands.Stop);

        var output = await rig.FailAsync(new PurgeStoreRequest { Store = "old", OlderThan = "0d", Parallel = 1, Users = folder.File("users") });

        Assert.Contains("The purge has stopped", output);
        Assert.Equal("his", rig.Old.Bodies("bob@example.org"));
        await rig.DoAsync(Restore);
        Assert.Equal("w", rig.New.Bodies(Alice, "Work"));
    }

    [Theory]
    [InlineData(Kind.Mdbox, "old doveadm purge")]
    [InlineData(Kind.Reference, "old POST left-behind")]
    public async Task A_user_of_pop3_may_empty_the_inbox_during_a_purge(Kind from, string deletion)
    {
        await using var rig = await StartAsync(from, Kind.Mdbox);
        rig.Network.Before(deletion, () => Assert.True(rig.New.Expunge(Alice, 1) && rig.New.Expunge(Alice, 2)));

        await rig.DoAsync(Move with { Purge = true });

        Assert.Equal([(2, SetAsideCauses.Deleted)], await FilesAsync(rig));
    }

    [Theory, MemberData(nameof(Deleters))]
    public async Task A_killed_purge_leaves_the_whole_file_and_its_repetition_releases_it(Kind from, Kind to, string deletion)
    {
        await using var rig = await StartAsync(from, to);
        await rig.DoAsync(Move);
        await rig.InterruptAsync(Purge, deletion, "new ");
        Assert.Equal([(3, SetAsideCauses.Unverified)], await FilesAsync(rig));
        Assert.Equal("", rig.Old.Bodies(Alice));
        rig.New.Expunge(Alice, 1);

        await rig.DoAsync(Purge);

        Assert.Equal([(1, SetAsideCauses.Deleted)], await FilesAsync(rig));
    }

    [Theory]
    [InlineData(Kind.Mdbox, Kind.Maildir, "old doveadm purge")]
    [InlineData(Kind.Reference, Kind.Mdbox, "old POST left-behind")]
    public async Task The_repetition_of_a_killed_bulk_purge_releases_its_file(Kind from, Kind to, string deletion)
    {
        await using var rig = await StartAsync(from, to);
        await rig.DoAsync(Move);
        var purge = new PurgeStoreRequest { Store = "old", OlderThan = "0d" };
        await rig.InterruptAsync(purge, deletion, "new ");
        Assert.Equal([(3, SetAsideCauses.Unverified)], await FilesAsync(rig));

        await rig.DoAsync(purge);

        Assert.Empty(await FilesAsync(rig));
    }

    [Fact]
    public async Task A_move_back_repairs_a_purged_maildirs_inbox_again_if_the_first_repair_has_not_held()
    {
        await using var rig = await StartAsync(Kind.Maildir, Kind.Mdbox);
        await rig.DoAsync(Move with { Purge = true });
        var isSpoilt = false;
        rig.Before(["old doveadm sync", ""], () => isSpoilt = rig.Old.Expunge(Alice, 1));

        await rig.DoAsync(Move with { Store = "old" });

        Assert.True(isSpoilt);
        Assert.Equal("a b", rig.Old.Bodies(Alice));
    }

    [Fact]
    public async Task A_purge_that_refuses_leaves_no_file()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        await rig.DoAsync(Move);
        rig.New.Damaged.Add("b");

        Assert.Contains("--from old --all", await rig.FailAsync(Purge));

        Assert.Empty(await FilesAsync(rig));
    }

    [Fact]
    public async Task A_move_back_is_refused_if_it_would_refile_mail_that_the_live_store_cannot_read()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        await rig.DoAsync(Move);
        rig.New.Disk[Alice, "Work"] = rig.New.Disk[Alice, "Work"].Append(rig.New.Disk[Alice, "INBOX"].Messages[1]);
        rig.New.Expunge(Alice, 1);
        rig.New.Damaged.Add("a");

        Assert.Contains("--from old --all", await rig.FailAsync(Move with { Store = "old" }));

        Assert.Equal("a b", rig.Old.Bodies(Alice));
    }

    [Fact]
    public async Task The_merge_that_a_refused_move_back_names_lets_it_go_on()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        await rig.DoAsync(Move);
        var message = rig.New.Disk[Alice, "INBOX"].Messages[1];
        rig.New.Disk[Alice, "Work"] = rig.New.Disk[Alice, "Work"].Append(message);
        rig.New.Expunge(Alice, 1);
        rig.New.DamagedGuids.Add(message.Guid);
        var back = Move with { Store = "old" };
        Assert.Contains("--from old --all", await rig.FailAsync(back));

        await rig.DoAsync(new MergeUserRequest { User = Alice, From = "old", All = true });

        Assert.DoesNotContain("--from old --all", await rig.FailAsync(back));
        await rig.DoAsync(back with { SkipDamaged = true });
        Assert.Empty(await FilesAsync(rig));
        Assert.Equal("old", await rig.WhereAsync());
        Assert.Equal("b a", rig.Old.Bodies(Alice));
    }

    [Fact]
    public async Task A_move_back_keeps_its_file_until_the_store_has_returned_the_mail()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        await rig.DoAsync(Move);
        var saved = 0L;
        rig.Network.Before("old doveadm sync", () => saved = new SetAsideFolder(rig.SetAsideFolder, 0, rig.Clock).List().Single().Messages);

        await rig.DoAsync(Move with { Store = "old" });

        Assert.Equal(3, saved);
        Assert.Empty(await FilesAsync(rig));
    }

    [Fact]
    public async Task The_route_stays_if_the_new_store_cannot_read_what_it_has_copied()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        rig.New.Damaged.UnionWith(["a", "b", "w"]);

        Assert.Contains("new cannot read its copy", await rig.FailAsync(Move));

        Assert.Equal("old", await rig.WhereAsync());
    }

    [Fact]
    public async Task A_copy_that_the_new_store_cannot_read_is_replaced_only_if_the_operator_says_so()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Maildir);
        rig.New.PutBack(rig.Old.Snapshot());
        rig.New.Damaged.Add("b");
        Assert.Contains("--skip-damaged", await rig.FailAsync(Move));
        rig.Network.Before("new UID EXPUNGE", rig.New.Damaged.Clear);

        Assert.Contains("UID 2 of INBOX cannot be read at new", await rig.DoAsync(Move with { SkipDamaged = true }));

        Assert.Equal(("new", "a b"), (await rig.WhereAsync(), rig.New.Bodies(Alice)));
        Assert.Empty(rig.New.Damaged);
    }

    [Theory]
    [InlineData(Kind.Mdbox, false)]
    [InlineData(Kind.Imap, false)]
    [InlineData(Kind.Mdbox, true)]
    public async Task Mail_and_folders_that_the_user_deletes_during_the_first_pass_are_ordinary(Kind from, bool isResumed)
    {
        await using var rig = await StartAsync(from, Kind.Mdbox);
        using var kill = new CancellationTokenSource();
        rig.Before(["new doveadm sync", ""], () =>
        {
            rig.Old.Expunge(Alice, 1);
            rig.Old.Disk.Delete(Alice, "Work");
            if (isResumed)
            {
                kill.Cancel();
            }
        });

        await rig.RunAsync(Move, kill.Token);
        if (isResumed)
        {
            await rig.ResumeAsync();
        }

        Assert.Equal(("new", "b"), (await rig.WhereAsync(), rig.New.Bodies(Alice)));
        Assert.Equal([(2, SetAsideCauses.Deleted)], await FilesAsync(rig));
    }

    [Theory]
    [InlineData(Kind.Mdbox)]
    [InlineData(Kind.Reference)]
    public async Task Mail_and_folders_that_the_user_deletes_on_the_way_to_a_reference_store_are_ordinary(Kind from)
    {
        await using var rig = await StartAsync(from, Kind.Reference);
        rig.AtStep("confirming", () =>
        {
            rig.Old.Expunge(Alice, 1);
            rig.Old.Disk.Delete(Alice, "Work");
        });

        await rig.DoAsync(Move);

        Assert.Equal([(2, SetAsideCauses.Deleted)], await FilesAsync(rig));
    }

    [Fact]
    public async Task A_mailbox_whose_folders_have_all_lost_their_mail_is_doubted()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Maildir);
        await rig.DoAsync(Move);
        Assert.True(rig.New.Expunge(Alice, 1) && rig.New.Expunge(Alice, 2) && rig.New.Expunge(Alice, 1, "Work"));
        rig.New.Deliver(Alice, "c");

        Assert.Contains("has lost all mail", await rig.FailAsync(new LocateRequest { User = Alice }));
        await rig.DoAsync(Purge);

        Assert.Equal([(3, SetAsideCauses.Emptied)], await FilesAsync(rig));
    }

    [Fact]
    public async Task After_a_restore_that_skipped_uids_nothing_counts_as_deleted_by_the_user()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Reference);
        await rig.DoAsync(Move);
        rig.New.Disk[Alice, "INBOX"] = rig.New.Disk[Alice, "INBOX"].Expunge([2]) with { UidNext = 100_002 };

        await rig.DoAsync(Purge);

        Assert.Equal([(1, SetAsideCauses.Unexplained)], await FilesAsync(rig));
    }

    [Theory]
    [InlineData(Kind.Mdbox)]
    [InlineData(Kind.Maildir)]
    public async Task A_folder_that_list_does_not_show_is_copied_and_survives_a_move_back(Kind from)
    {
        await using var rig = await StartAsync(from, Kind.Reference);
        rig.Old.Unlisted.Add("Work");
        rig.Old.UidlFormat = rig.New.UidlFormat;

        Assert.Contains("could see and delete them: Work. To move anyway, add --accept-loss rights", await rig.FailAsync(Move));
        await rig.DoAsync(Move with { AcceptLoss = ["rights"] });
        await rig.DoAsync(Move with { Store = "old" });

        Assert.Equal(("w", "w"), (rig.New.Bodies(Alice, "Work"), rig.Old.Bodies(Alice, "Work")));
    }

    [Theory]
    [InlineData(Kind.Mdbox)]
    [InlineData(Kind.Maildir)]
    public async Task Each_user_of_a_bulk_move_has_the_own_unlisted_folders_copied(Kind from)
    {
        const string Bob = "bob@example.org";
        await using var rig = await StartAsync(from, Kind.Reference);
        rig.Users.Known = [Alice, Bob];
        rig.Old.Deliver(Bob, "h", "Hold");
        rig.Old.Unlisted.UnionWith(["Work", "Hold"]);

        await rig.DoAsync(new DrainStoreRequest { Store = "old", Parallel = 1, AcceptNewUidls = true, AcceptLoss = ["rights"] });

        Assert.Equal(("w", "h"), (rig.New.Bodies(Alice, "Work"), rig.New.Bodies(Bob, "Hold")));
    }

    [Theory]
    [InlineData(Kind.Mdbox)]
    [InlineData(Kind.Imap)]
    public async Task An_old_copy_over_quota_is_marked_merged_and_purged_like_any_other(Kind from)
    {
        await using var rig = await StartAsync(from, Kind.Mdbox);
        rig.Old.IsOverQuota = true;
        await rig.DoAsync(Move);
        rig.New.Expunge(Alice, 1);
        await rig.DoAsync(new LocateRequest { User = Alice, LogIn = true });

        rig.Old.Deliver(Alice, "late");
        await rig.DoAsync(new MergeUserRequest { User = Alice, From = "old" });
        await rig.DoAsync(new LocateRequest { User = Alice, LogIn = true });
        rig.Network.Before("old UID EXPUNGE", () => rig.Old.IsOverQuota = false);
        await rig.DoAsync(Purge);

        Assert.Equal(("", "b late"), (rig.Old.Bodies(Alice), rig.New.Bodies(Alice)));
        Assert.Equal([(1, SetAsideCauses.Deleted)], await FilesAsync(rig));
        Assert.Empty(await rig.ExportAsync("plans/.old-copies"));
    }

    private static async Task<List<(long Messages, string Cause)>> FilesAsync(MoveRig rig) =>
        [.. (await rig.AskAsync(new SetAsideRequest())).Files.Select(file => (file.Messages, file.Cause))];
}
