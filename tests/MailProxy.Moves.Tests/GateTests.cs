using MailProxy.Moves.ForeignStores;
using MailProxy.Operations.OldCopies;
using static MailProxy.Moves.Tests.MoveRig;

namespace MailProxy.Moves.Tests;

/// <summary>A message at a foreign store goes only if it is set aside, and leaves that file only if the live store has it.</summary>
public sealed class GateTests
{
    private static readonly PurgeUserRequest Purge = new() { User = Alice };
    private static readonly RestoreSetAsideRequest Restore = new() { User = Alice };

    public static TheoryData<Kind, Kind> FromForeign => new() { { Kind.Mdbox, Kind.Maildir }, { Kind.Imap, Kind.Mdbox }, { Kind.Maildir, Kind.Reference } };

    public static TheoryData<Kind> Sources => [Kind.Mdbox, Kind.Imap, Kind.Reference];

    [Theory, ClassData(typeof(Pairs))]
    public async Task A_move_with_a_purge_sets_nothing_aside_while_the_user_only_files_mail(Kind from, Kind to)
    {
        await using var rig = await StartAsync(from, to);
        SetScript(rig.Old, "keep;");
        rig.AtStep("confirming", () =>
        {
            rig.Old.Disk[Alice, "Work"] = rig.Old.Disk[Alice, "Work"].Append(rig.Old.Disk[Alice, "INBOX"].Messages[1]);
            rig.Old.Expunge(Alice, 1);
            rig.Old.Deliver(Alice, "c");
        });

        await rig.DoAsync(Move with { Purge = true });

        Assert.Equal(("", "b c", "w a"), (rig.Old.Bodies(Alice), rig.New.Bodies(Alice), rig.New.Bodies(Alice, "Work")));
        Assert.Empty((await Commands.RigCommands.AskAsync(rig, new SetAsideRequest())).Files);
    }

    [Theory, MemberData(nameof(Sources))]
    public async Task What_the_user_deletes_during_a_move_is_set_aside_as_deleted(Kind from)
    {
        await using var rig = await StartAsync(from, Kind.Mdbox);
        rig.AtStep("confirming", () => rig.Old.Expunge(Alice, 1));

        var output = await rig.DoAsync(Move);

        var file = Assert.Single(Files(rig));
        Assert.Equal((1, SetAsideCauses.Deleted), (file.Messages, file.Cause));
        Assert.Contains($"{Environment.MachineName}:{file.Path}", output);
        await rig.DoAsync(Restore);
        Assert.Equal("b a", rig.New.Bodies(Alice));
    }

    [Theory, MemberData(nameof(Sources))]
    public async Task A_source_that_is_put_back_and_reuses_a_uid_is_not_mirrored(Kind from)
    {
        await using var rig = await StartAsync(from, Kind.Mdbox);
        var earlier = rig.Old.Snapshot();
        rig.Old.Deliver(Alice, "c");
        rig.AtStep("confirming", () =>
        {
            rig.Old.PutBack(earlier);
            rig.Old.Deliver(Alice, "d");
        });

        Assert.Contains("--from new --all", await rig.FailAsync(Move));

        await rig.DoAsync(new MergeUserRequest { User = Alice, From = "new", All = true });
        await rig.DoAsync(Move);
        Assert.Equal("a b d c", rig.New.Bodies(Alice));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Mail_whose_uids_an_old_mailbox_has_used_up_survives_a_repeated_move(bool isMarked)
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        await rig.DoAsync(Move);
        rig.New.Deliver(Alice, "unread");
        rig.Old.Deliver(Alice, "fetched");
        rig.Old.Expunge(Alice, 3);
        await rig.PutAsync($"users/{Alice}", "old");

        if (isMarked)
        {
            Assert.Contains("the route is out of date", await rig.FailAsync(Move));
        }
        else
        {
            rig.Old.Disk.Delete(Alice, OldCopy.Mark);
            await rig.DoAsync(Move);
            Assert.True(Assert.Single(Files(rig)).IsDoubtful);
            await rig.DoAsync(Restore);
        }

        Assert.Equal("a b unread", rig.New.Bodies(Alice));
    }

    [Fact]
    public async Task A_user_moves_back_onto_a_copy_whose_mark_has_only_watermarks()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Maildir);
        await rig.DoAsync(Move);
        var mark = rig.Old.Disk[Alice, OldCopy.Mark];
        var older = mark.Messages[1] with { Content = mark.Messages[1].Content.Split("move=")[0] };
        rig.Old.Disk[Alice, OldCopy.Mark] = mark.Expunge([1]).Append(older);
        rig.New.Expunge(Alice, 1);
        rig.New.Disk.Delete(Alice, "Work");

        await rig.DoAsync(Move with { Store = "old" });

        Assert.Equal("b", rig.Old.Bodies(Alice));
        Assert.Equal([(2L, SetAsideCauses.Deleted)], Files(rig).Select(file => (file.Messages, file.Cause)));
    }

    [Fact]
    public async Task A_move_back_copies_no_message_again_and_leaves_no_probe()
    {
        await using var rig = await StartAsync(Kind.Maildir, Kind.Mdbox);
        await rig.DoAsync(Move);

        await rig.DoAsync(Move with { Store = "old" });

        Assert.DoesNotContain("old doveadm fsDelete", rig.Network.Requests);
        Assert.Equal(["INBOX", "Work"], rig.Old.Disk[Alice].Folders.Keys);
    }

    [Theory, MemberData(nameof(FromForeign))]
    public async Task A_message_that_the_live_store_lists_but_cannot_hand_out_is_not_purged(Kind from, Kind to)
    {
        await using var rig = await StartAsync(from, to);
        await rig.DoAsync(Move);
        foreach (var fault in new[] { rig.New.Hollow, rig.New.Damaged })
        {
            fault.Add("b");
            Assert.Contains("new does not have 1 of its messages", await rig.FailAsync(Purge));
            Assert.Equal("a b", rig.Old.Bodies(Alice));
            fault.Clear();
        }
    }

    [Theory, MemberData(nameof(FromForeign))]
    public async Task Nothing_is_deleted_if_nothing_can_be_set_aside(Kind from, Kind to)
    {
        await using var rig = await StartAsync(from, to);
        await rig.DoAsync(Move);
        rig.New.Expunge(Alice, 1);
        await using var obstacle = File.Create(rig.SetAsideFolder, 1, FileOptions.DeleteOnClose);

        Assert.Contains("could not be set aside", await rig.FailAsync(Purge));

        Assert.Equal(("a b", "w"), (rig.Old.Bodies(Alice), rig.Old.Bodies(Alice, "Work")));
    }

    [Theory, MemberData(nameof(FromForeign))]
    public async Task Late_mail_comes_once_also_if_it_equals_older_mail_or_follows_a_purge(Kind from, Kind to)
    {
        await using var rig = await StartAsync(from, to);
        await rig.DoAsync(Move);
        rig.Old.Deliver(Alice, "a");
        await rig.DoAsync(Purge);
        rig.Old.Deliver(Alice, "later");
        await rig.DoAsync(Purge);
        await rig.DoAsync(Purge);

        Assert.Equal(("", "a b a later"), (rig.Old.Bodies(Alice), rig.New.Bodies(Alice)));
        Assert.Empty(Files(rig));
    }

    [Fact]
    public async Task A_script_that_is_not_utf8_keeps_its_letters_and_its_original()
    {
        await using var rig = await StartAsync(Kind.Imap, Kind.Reference);
        rig.Old.ScriptEncoding = Encoding.Latin1;
        SetScript(rig.Old, "# Grüße\r\nkeep;");

        Assert.Contains("is not UTF-8", await rig.DoAsync(Move with { Purge = true }));

        Assert.All([rig.Old, rig.New], store => Assert.Equal("# Grüße\r\nkeep;", store.Disk[Alice].Scripts.Texts["main"]));
    }

    [Theory]
    [InlineData(Kind.Mdbox)]
    [InlineData(Kind.Imap)]
    public async Task A_script_that_a_move_replaces_comes_back_octet_for_octet(Kind from)
    {
        await using var rig = await StartAsync(from, Kind.Mdbox);
        rig.New.ScriptEncoding = Encoding.Latin1;
        SetScript(rig.New, "# Grüße\r\nstop;");
        SetScript(rig.Old, "keep;");

        await rig.DoAsync(Move);
        await rig.DoAsync(Restore);
        await rig.DoAsync(Restore);

        var scripts = rig.New.Disk[Alice].Scripts;
        Assert.Equal(("main", 2, "keep;"), (scripts.Active, scripts.Texts.Count, scripts.Texts["main"]));
        Assert.Equal("# Grüße\r\nstop;", scripts.Texts["main-restored-1"]);
    }

    [Theory]
    [InlineData(Kind.Imap, Kind.Reference, "old")]
    [InlineData(Kind.Imap, Kind.Mdbox, "old")]
    [InlineData(Kind.Mdbox, Kind.Maildir, "old")]
    [InlineData(Kind.Mdbox, Kind.Maildir, "new")]
    [InlineData(Kind.Reference, Kind.Mdbox, "new")]
    public async Task A_script_of_a_disk_that_is_lost_between_two_looks_does_not_count_as_deleted(Kind from, Kind to, string loser)
    {
        for (var look = 1; ; look++)
        {
            await using var rig = await StartAsync(from, to);
            SetScript(rig.Old, "keep;");
            var isLost = false;
            rig.Before([.. Enumerable.Repeat($"{loser} LISTSCRIPTS", look)], () =>
            {
                isLost = true;
                (loser == "old" ? rig.Old : rig.New).Disk.Users = new MemoryDisk().Users;
            });

            await rig.RunAsync(Move with { Purge = true }, CancellationToken.None);

            if (!isLost)
            {
                Assert.True(look > 1, "the scripts were never listed");
                return;
            }

            var files = (await Commands.RigCommands.AskAsync(rig, new SetAsideRequest())).Files;
            Assert.DoesNotContain(files, file => !file.IsDoubtful);
        }
    }

    [Theory]
    [InlineData(Kind.Imap, false)]
    [InlineData(Kind.Mdbox, false)]
    [InlineData(Kind.Reference, true)]
    public async Task Only_a_reference_store_can_show_that_the_user_has_deleted_a_staged_script(Kind from, bool ends)
    {
        await using var rig = await StartAsync(from, Kind.Reference);
        SetScript(rig.Old, "keep;");
        void RemoveScript() => rig.Old.Disk[Alice] = rig.Old.Disk[Alice] with { Scripts = UserScripts.None };
        if (from == Kind.Reference)
        {
            rig.AtStep("confirming", RemoveScript);
        }
        else
        {
            // Scripts of other stores come with the last pass, which new mail makes the move repeat.
            rig.AtStep("freezing", () => rig.Before(["old LISTSCRIPTS"], () =>
            {
                rig.Old.Deliver(Alice, "c");
                rig.Before(["old LISTSCRIPTS"], RemoveScript);
            }));
        }

        await rig.DoAsync(Move);

        var file = Assert.Single((await Commands.RigCommands.AskAsync(rig, new SetAsideRequest())).Files);
        Assert.Equal((1, ends), (file.Scripts, !file.IsDoubtful));
    }

    internal static void SetScript(MemoryStore store, string text) =>
        store.Disk[Alice] = store.Disk[Alice] with { Scripts = new(UserScripts.None.Texts.Add("main", text), "main") };

    private static IReadOnlyList<SetAsideFile> Files(MoveRig rig) => new SetAsideFolder(rig.SetAsideFolder, 0, rig.Clock).List();
}
