using MailProxy.Moves.ForeignStores;
using MailProxy.Operations.Locating;
using MailProxy.Operations.OldCopies;
using static MailProxy.Moves.Tests.Commands.RigCommands;
using static MailProxy.Moves.Tests.MoveRig;

namespace MailProxy.Moves.Tests.Commands;

/// <summary><c>user merge</c> of a split mailbox, <c>user serve</c> and <c>user erase</c>.</summary>
public sealed class MendingTests
{
    private static readonly LocateRequest Locate = new() { User = Alice, LogIn = true };
    private static readonly MergeUserRequest Merge = new() { User = Alice, From = "new" };
    private static readonly ServeUserRequest Serve = new() { User = Alice, Store = "old" };
    private static readonly EraseUserRequest Erase = new() { User = Alice, Confirm = Alice };

    public static TheoryData<Kind> Kinds => [Kind.Reference, Kind.Mdbox, Kind.Maildir];

    [Theory, ClassData(typeof(Pairs))]
    public async Task A_merge_ends_a_split_is_harmless_twice_and_clears_the_way_for_a_move(Kind from, Kind to)
    {
        await using var rig = await StartAsync(from, to);
        rig.New.Deliver(Alice, "stray");
        Assert.Contains($"To do: mailproxy user merge {Alice} --from new\n", await rig.FailAsync(Locate));
        Assert.Contains("mailproxy user merge", await rig.FailAsync(Move));

        Assert.Contains("The mail at new is an old copy now.", await rig.DoAsync(Merge));
        await rig.DoAsync(Merge);

        Assert.Equal("a b stray", rig.Old.Bodies(Alice));
        await rig.DoAsync(Locate);
        await rig.DoAsync(Move);
        Assert.Equal("a b stray", rig.New.Bodies(Alice));
    }

    [Fact]
    public async Task A_source_that_takes_mail_during_the_merge_is_not_fenced()
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        rig.New.Deliver(Alice, "stray");
        rig.Before(["new PUT hold"], () => rig.New.Deliver(Alice, "more"));

        Assert.Contains("changed meanwhile", await rig.FailAsync(Merge));
        await rig.DoAsync(Merge);

        Assert.Equal("a b stray more", rig.Old.Bodies(Alice));
    }

    [Fact]
    public async Task A_merge_marks_no_mailbox_whose_files_are_the_live_ones()
    {
        await using var rig = await StartAsync(Kind.Maildir, Kind.Maildir);
        rig.New.Disk = rig.Old.Disk;

        Assert.Contains("are not two copies", await rig.FailAsync(Merge));

        Assert.Equal(["INBOX", "Work"], rig.Old.Disk[Alice].Folders.Keys);
    }

    [Theory]
    [InlineData(Kind.Reference)]
    [InlineData(Kind.Mdbox)]
    public async Task A_merge_into_an_old_copy_leaves_the_live_mailbox_alone(Kind to)
    {
        await using var rig = await StartAsync(Kind.Maildir, to);
        await rig.DoAsync(Move);
        await rig.PutAsync($"users/{Alice}", "old");

        await rig.DoAsync(Merge with { All = true });

        Assert.Contains("the mailbox is at new", await rig.FailAsync(Locate));
    }

    [Theory, ClassData(typeof(Pairs))]
    public async Task An_empty_mailbox_blocks_no_move(Kind from, Kind to)
    {
        await using var rig = await StartAsync(from, to);
        Assert.True(rig.New.Deliver(Alice, "gone") && rig.New.Expunge(Alice, 1));

        await rig.DoAsync(Move);

        Assert.Equal("a b", rig.New.Bodies(Alice));
    }

    [Theory, MemberData(nameof(Kinds))]
    public async Task A_user_whom_both_stores_refuse_is_served_again(Kind kind)
    {
        await using var rig = await StartAsync(kind, kind);
        await rig.DoAsync(Move);
        var between = rig.Old.Snapshot();
        rig.Clock.Advance(TimeSpan.FromMinutes(1));
        rig.New.Deliver(Alice, "c");
        await rig.DoAsync(Move with { Store = "old" });
        rig.Old.PutBack(between);
        Assert.Contains($"To do: mailproxy user serve {Alice} new", await rig.FailAsync(Locate));

        await rig.DoAsync(Serve with { Store = "new" });

        Assert.True(rig.New.Deliver(Alice, "d"));
        Assert.Equal(("new", "a b c d"), (await rig.WhereAsync(), rig.New.Bodies(Alice)));
        await rig.DoAsync(Locate);
    }

    [Theory, MemberData(nameof(Kinds))]
    public async Task An_old_copy_is_not_served_beside_live_mail_nor_unasked_beside_a_silent_store(Kind kind)
    {
        await using var rig = await StartAsync(kind, kind);
        await rig.DoAsync(Move);
        Assert.Contains("new has mail. Nothing was changed.", await rig.FailAsync(Serve));
        rig.New.IsDown = true;
        Assert.Contains("--anyway", await rig.FailAsync(Serve));
        Assert.Equal("new", await rig.WhereAsync());

        await rig.DoAsync(Serve with { Anyway = true });

        rig.New.IsDown = false;
        Assert.Contains("split.", await rig.FailAsync(Locate));
    }

    [Fact]
    public async Task A_store_whose_old_copy_was_purged_can_serve_again()
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        var empty = rig.New.Snapshot();
        await rig.DoAsync(Move with { Purge = true });
        rig.New.PutBack(empty);

        await rig.DoAsync(Serve);

        Assert.True(rig.Old.Deliver(Alice, "c"));
    }

    [Fact]
    public async Task The_complete_copy_of_a_forgotten_move_is_served()
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        await rig.InterruptAsync(Move, "new POST activate");
        Assert.Contains("being moved", await rig.FailAsync(Serve with { Store = "new" }));
        foreach (var key in (await rig.ExportAsync("moves")).Keys)
        {
            await rig.PutAsync(key, "lost");
        }

        await rig.DoAsync(Serve with { Store = "new" });

        Assert.Equal(("new", "a b"), (await rig.WhereAsync(), rig.New.Bodies(Alice)));
        await rig.DoAsync(Locate);
    }

    [Theory, MemberData(nameof(Kinds))]
    public async Task Only_a_closed_account_is_erased_and_all_of_it_can_be_restored(Kind kind)
    {
        await using var rig = await StartAsync(kind, kind);
        await rig.DoAsync(Move);
        rig.New.Deliver(Alice, "c");
        rig.New.Disk[Alice] = rig.New.Disk[Alice] with { Scripts = new(ImmutableDictionary<string, string>.Empty.Add("main", "keep;"), "main") };
        Assert.Contains("can still log in", await rig.FailAsync(Erase));
        await rig.PutAsync($"locks/{Alice}", "closed");

        Assert.Matches(@"(?s)at new: 4 messages.*at old: 3 messages|at old: 3 messages.*at new: 4 messages", await rig.DoAsync(Erase));

        Assert.All([rig.Old, rig.New], store => Assert.Empty(store.Disk[Alice].Folders.Values.SelectMany(folder => folder.Messages)));
        Assert.Empty(rig.New.Disk[Alice].Scripts.Texts);
        Assert.Contains("No mail of", await rig.DoAsync(Erase));
        Assert.Matches("new.* set aside +4 ", await rig.DoAsync(Locate));
        Assert.All((await rig.AskAsync(new SetAsideRequest())).Files, file => Assert.True(file.IsDoubtful));
        await rig.DoAsync(new RestoreSetAsideRequest { User = Alice });
        Assert.Equal(["a", "b", "c"], rig.New.Bodies(Alice).Split(' ').Order());
        Assert.Equal("w", rig.New.Bodies(Alice, "Work"));
        Assert.Single(rig.New.Disk[Alice].Scripts.Texts);
    }

    [Theory]
    [InlineData(true, "may take it for alice@example.org")]
    [InlineData(false, "cannot list")]
    public async Task A_name_without_its_domain_is_no_closed_account(bool hasList, string reason)
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        rig.Users.Known = [Alice];
        rig.Users.Listed = hasList ? [Alice] : null;

        Assert.Contains(reason, await rig.FailAsync(Erase with { User = "alice", Confirm = "alice" }));

        Assert.Equal("a b", rig.Old.Bodies(Alice));
    }

    [Theory]
    [InlineData("alice@old.example", true, "opens the mail of alice@example.org")]
    [InlineData("info@example.org", true, "opens the mail of alice@example.org")]
    [InlineData("alice@old.example", false, "ignores its domain")]
    public async Task A_name_that_a_Dovecot_takes_for_a_users_is_no_closed_account(string name, bool hasList, string reason)
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        rig.Users.Known = [Alice];
        rig.Users.Listed = hasList ? [Alice] : null;
        ((MemoryDovecot)rig.Old).NameOf = typed => typed.Split('@')[0] is "alice" or "info" ? Alice : typed;

        Assert.Contains(reason, await rig.FailAsync(Erase with { User = name, Confirm = name }));

        Assert.Equal("a b", rig.Old.Bodies(Alice));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_closed_account_is_erased_beside_a_namesake_with_mail_of_its_own(bool hasList)
    {
        const string Gone = "alice@old.example";
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        rig.Users.Known = [Alice];
        rig.Users.Listed = hasList ? [Alice] : null;
        rig.Old.Deliver(Gone, "x");

        await rig.DoAsync(Erase with { User = Gone, Confirm = Gone });

        Assert.Equal(("", "a b"), (rig.Old.Bodies(Gone), rig.Old.Bodies(Alice)));
    }

    [Theory]
    [InlineData("./alice@example.org")]
    [InlineData("/alice@example.org")]
    [InlineData("*@example.org")]
    [InlineData("a?ice@example.org")]
    public async Task A_path_or_a_pattern_is_not_erased_and_can_be_looked_for(string name)
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Mdbox);
        rig.Users.Known = [Alice];

        Assert.Contains("for a path or a pattern", await rig.FailAsync(Erase with { User = name, Confirm = name }));
        var (_, output) = await rig.RunAsync(new LocateRequest { User = name }, TestContext.Current.CancellationToken);

        Assert.StartsWith($"{name}: ", output);
        Assert.DoesNotContain("DoveadmPasswordFile", output);
    }

    [Fact]
    public async Task A_merge_names_the_mail_that_it_leaves_out_or_puts_elsewhere()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        await rig.DoAsync(Move);
        rig.New.Disk[Alice, "Work"] = rig.New.Disk[Alice, "Work"] with { Messages = rig.New.Disk[Alice, "Work"].Messages.Clear() };
        rig.Old.Deliver(Alice, "late", "MailProxy-own");

        var output = await rig.DoAsync(Merge with { From = "old" });

        Assert.Contains("old has 1 older messages that the live mailbox has lost or deleted. To add them, give --all.", output);
        Assert.Contains("new cannot have the folder MailProxy-own, so its mail goes to the INBOX", output);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("bob@example.org")]
    public void An_erasure_needs_the_name_again(string? confirm) => Assert.Contains("--confirm", (Erase with { Confirm = confirm }).Problem());

    [Fact]
    public async Task An_erasure_deletes_nothing_that_is_not_set_aside()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        await rig.PutAsync($"locks/{Alice}", "closed");
        rig.Old.Damaged.Add("b");
        Assert.Contains("cannot read UID 2", await rig.FailAsync(Erase));
        Assert.Equal("a b", rig.Old.Bodies(Alice));

        rig.Old.Damaged.Clear();
        rig.Old.Disk[Alice, "Work"] = rig.Old.Disk[Alice, "Work"] with { SharedWith = "bob@example.org" };
        rig.Before(["old SELECT \"INBOX\""], () => rig.Old.Deliver(Alice, "new"));

        Assert.Contains("Work stays, because it is shared", await rig.FailAsync(Erase));
        Assert.Equal(("new", "w"), (rig.Old.Bodies(Alice), rig.Old.Bodies(Alice, "Work")));
    }
}
