using MailProxy.Operations.Locating;
using MailProxy.Operations.Moving;
using MailProxy.Operations.OldCopies;
using MailProxy.Operations.Status;
using Microsoft.Extensions.Logging.Abstractions;
using static MailProxy.Moves.Tests.Commands.RigCommands;
using static MailProxy.Moves.Tests.MoveRig;

namespace MailProxy.Moves.Tests.Commands;

public sealed class LocateTests
{
    private const string Bob = "bob@example.org";

    private static readonly LocateRequest Locate = new() { User = Alice };
    private static readonly LocateRequest All = new() { All = true };

    public static TheoryData<Kind> Kinds => [Kind.Reference, Kind.Mdbox, Kind.Maildir];

    [Theory, MemberData(nameof(Kinds))]
    public async Task Looking_creates_nothing_and_shows_each_copy(Kind kind)
    {
        await using var rig = await StartAsync(kind, kind);
        Assert.Matches(@"right\..*\n.*\nold \(route\) +live +3 ", await rig.DoAsync(Locate));
        Assert.Empty(rig.New.Disk.Users);

        await rig.DoAsync(Move);

        Assert.Matches(@"new \(route\) +live +3 .*\nold +old.* 3 .* 20\d\d-", await rig.DoAsync(Locate));
    }

    [Fact]
    public async Task A_mark_that_a_tool_has_copied_does_not_send_the_user_back()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        await rig.DoAsync(Move);
        rig.New.Disk[Alice, "MailProxy-old-copy"] = rig.Old.Disk[Alice, "MailProxy-old-copy"];
        rig.Clock.Advance(TimeSpan.FromSeconds(2));
        rig.Old.Deliver(Alice, "late");

        var output = await rig.FailAsync(Locate);

        Assert.Contains($"mailproxy user merge {Alice} --from old", output);
        Assert.Matches(@"new \(route\) +live", output);
    }

    [Fact]
    public async Task An_old_copy_without_a_record_is_unknown_and_no_merge_is_advised()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        await rig.DoAsync(Move);
        rig.Old.Disk.Delete(Alice, "MailProxy-old-copy");
        rig.Old.Open(Alice, "MailProxy-old-copy");
        rig.New.Expunge(Alice, 2);

        var (_, output) = await rig.RunAsync(Locate, TestContext.Current.CancellationToken);

        Assert.Contains("unknown. The old copy at old has no record", output);
        Assert.DoesNotContain("mailproxy user", output);
    }

    [Theory, MemberData(nameof(Kinds))]
    public async Task A_route_that_has_gone_back_is_hidden_mail_and_gets_a_pin(Kind kind)
    {
        await using var rig = await StartAsync(kind, kind);
        await rig.DoAsync(Move);
        await rig.PutAsync($"users/{Alice}", """{"store":"old","state":"held"}""");

        Assert.Contains("hidden. The route leads to old, but the mailbox is at new.", await rig.FailAsync(Locate));
        Assert.Contains("pinned to new, and now right", await rig.DoAsync(Locate with { Pin = true }));

        Assert.Matches("new.*held", (await rig.ExportAsync("users"))[$"users/{Alice}"]);
    }

    [Theory, MemberData(nameof(Kinds))]
    public async Task A_user_who_has_deleted_all_mail_is_found_by_the_empty_mailbox(Kind kind)
    {
        await using var rig = await StartAsync(kind, kind);
        rig.Old.Expunge(Alice, 1, "Work");
        await rig.DoAsync(Move);
        Assert.True(rig.New.Expunge(Alice, 1) && rig.New.Expunge(Alice, 2));
        await rig.DoAsync(Locate);
        await rig.PutAsync($"users/{Alice}", "old");

        await rig.DoAsync(Locate with { Pin = true });

        Assert.Equal("new", await rig.WhereAsync());
    }

    [Theory, MemberData(nameof(Kinds))]
    public async Task No_pin_is_written_while_a_store_is_silent_or_unregistered(Kind kind)
    {
        await using var rig = await StartAsync(kind, kind);
        await rig.PutAsync($"users/{Alice}", "gone");
        Assert.Contains("Consul lists no store gone", await rig.FailAsync(All with { Pin = true }));
        Assert.Equal("gone", await rig.WhereAsync());

        await rig.PutAsync($"users/{Alice}", "new");
        rig.New.IsDown = true;

        Assert.Contains("unknown. It is not known what new has.", await rig.FailAsync(Locate with { Pin = true }));
        Assert.Contains("1 unknown", await rig.FailAsync(All with { Pin = true }));
        Assert.Equal("new", await rig.WhereAsync());
    }

    [Fact]
    public async Task No_pin_is_written_for_a_user_who_is_being_moved_or_planned_for_a_move()
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        rig.New.Deliver(Bob, "b");
        await rig.PutAsync($"users/{Bob}", """{"store":"old","moving":"new"}""");
        await rig.InterruptAsync(Move, "new POST activate");
        var pins = await rig.ExportAsync("users");

        Assert.Contains("2 users: 0 right, 1 hidden, 1 being moved.", await rig.FailAsync(All with { Pin = true }));

        Assert.Equal(pins, await rig.ExportAsync("users"));
    }

    [Theory, MemberData(nameof(Kinds))]
    public async Task A_store_that_has_lost_the_mailbox_is_not_right_until_the_old_copy_is_merged(Kind kind)
    {
        await using var rig = await StartAsync(kind, kind);
        var empty = rig.New.Snapshot();
        await rig.DoAsync(Move);
        rig.New.PutBack(empty);
        Assert.Contains("hidden.", await rig.FailAsync(Locate));
        rig.New.Deliver(Alice, "c");
        Assert.Contains($"mailproxy user merge {Alice} --from old --all", await rig.FailAsync(Locate));

        await rig.DoAsync(new MergeUserRequest { User = Alice, From = "old", All = true });

        await rig.DoAsync(Locate);
        rig.New.PutBack(empty);
        await rig.FailAsync(Locate);
    }

    [Fact]
    public async Task Late_mail_in_an_old_copy_is_a_split_until_it_is_merged()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Maildir);
        await rig.DoAsync(Move);
        rig.Old.Deliver(Alice, "late");
        Assert.Contains("split. 1 messages reached the old copy at old", await rig.FailAsync(All));

        await rig.DoAsync(new MergeUserRequest { User = Alice, From = "old" });

        await rig.DoAsync(Locate);
        Assert.Equal("a b late", rig.New.Bodies(Alice));
    }

    [Fact]
    public async Task A_public_folder_is_nobodys_mail()
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Mdbox);
        rig.New.Open(Alice, "INBOX");
        rig.New.Disk[MemoryStore.Public, "Public/News"] = rig.New.Open(MemoryStore.Public, "Public/News")
            .Append(new(1, MemoryStore.ContentOf("news"), "", DateTimeOffset.UnixEpoch));

        Assert.Contains("right.", await rig.DoAsync(Locate));
        Assert.DoesNotContain(Alice, (await rig.RunAsync(All, Stop)).Output);
    }

    [Fact]
    public async Task A_store_without_doveadm_is_asked_only_by_its_own_users_or_on_demand()
    {
        await using var rig = await StartAsync(Kind.Imap, Kind.Reference);
        await rig.DoAsync(Locate);
        rig.New.Deliver(Bob, "b");
        await rig.PutAsync($"users/{Bob}", "new");

        Assert.Contains("--log-in", await rig.FailAsync(Locate with { User = Bob }));
        Assert.False(rig.Old.Disk.Has(Bob, "INBOX"));
        await rig.DoAsync(Locate with { User = Bob, LogIn = true });
    }

    [Fact]
    public async Task The_search_reads_lists_and_asks_again_only_about_those_who_look_wrong()
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        string[] names = ["z", "\uff5a", "\U0001F600", "b", "ä", "c"];
        Array.ForEach(names, name => rig.Old.Deliver($"{name}@example.org", "m"));
        rig.New.Deliver("\U0001F600@example.org", "split");
        rig.New.Deliver("\uff5ay@example.org", "hidden");

        Assert.Contains("8 users: 6 right, 1 hidden, 1 split.", await rig.FailAsync(All));

        Assert.Equal(4, rig.Network.Requests.Count(request => request.EndsWith("GET holding", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Status_has_the_last_search_and_a_silent_store_does_not_clear_it()
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        Assert.Null((await rig.AskAsync(new StatusRequest())).LastSearch);
        await rig.PutAsync("proxies/.rewound", "2026-01-02T03:04:05Z");
        await rig.PutAsync($"users/{Alice}", "new");
        Assert.Equal(["consul_rewound"], await ProblemsAsync(rig));

        await rig.FailAsync(All);
        Assert.Equal(["mail_misplaced"], await ProblemsAsync(rig));

        await rig.PutAsync("proxies/.rewound", "2026-01-02T03:04:06Z");
        rig.Old.IsDown = true;
        await rig.FailAsync(All);
        Assert.Equal(["consul_rewound", "mail_misplaced"], await ProblemsAsync(rig));

        rig.Old.IsDown = false;
        await rig.DoAsync(All with { Pin = true });
        Assert.Empty(await ProblemsAsync(rig));
        Assert.Contains("found 1 users: 1 right.", (await rig.AskAsync(new StatusRequest())).ToText());
    }

    [Fact]
    public async Task A_node_repeats_the_search_when_it_is_due_and_writes_no_pin()
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        await rig.PutAsync($"users/{Alice}", "new");
        rig.Clock.Skips = TimeSpan.FromSeconds(1);
        var watch = new SearchWatch(notes => rig.Call(notes).Cluster, () => (TimeSpan.FromDays(1), 1), NullLogger.Instance, rig.Clock);
        async Task<int> SearchesAsync()
        {
            await watch.SearchIfDueAsync(Stop).WaitAsync(Patience, Stop);
            return rig.Network.Requests.Count(request => request == "old GET holdings");
        }

        Assert.Equal((1, 1), (await SearchesAsync(), await SearchesAsync()));
        await rig.PutAsync("proxies/.rewound", "2026-01-02T03:04:05Z");
        Assert.Equal((2, 2), (await SearchesAsync(), await SearchesAsync()));
        rig.Clock.Leap(TimeSpan.FromDays(1));
        Assert.Equal(3, await SearchesAsync());

        Assert.Equal("new", await rig.WhereAsync());
        Assert.Equal(["mail_misplaced"], await ProblemsAsync(rig));
    }

    private static async Task<string[]> ProblemsAsync(MoveRig rig) =>
    [
        .. (await rig.AskAsync(new StatusRequest())).Problems.Select(problem => problem.Kind)
            .Where(kind => kind is "consul_rewound" or "mail_misplaced").Order(),
    ];
}
