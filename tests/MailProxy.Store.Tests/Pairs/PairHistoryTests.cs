using MailProxy.MoveApi;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Archive;
using MailProxy.Store.Engine.Copies;
using MailProxy.Store.Engine.Database;
using MailProxy.Store.Pairs;
using MailProxy.Store.Tests.Engine;
using MailProxy.Store.Tests.Repair;
using MailProxy.Store.Tests.Sieve;
using MailProxy.Testing;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;
using static MailProxy.Store.Tests.Repair.Faults;

namespace MailProxy.Store.Tests.Pairs;

/// <summary>Whatever Consul says, the newer data win, and what only the others have is set aside.</summary>
public abstract class PairHistoryTests : IAsyncDisposable
{
    private readonly MemoryPairBook.Pages _book = new();
    private readonly TempDirectory _snapshot = new();
    private readonly PairNode _a;
    private readonly PairNode _b;

    protected PairHistoryTests(EngineKind one, EngineKind other) => (_a, _b) = (new(PairRole.First, one, _book), new(PairRole.Second, other, _book));

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        await _a.DisposeAsync();
        await _b.DisposeAsync();
        _snapshot.Dispose();
    }

    [Fact]
    public async Task Without_a_record_a_node_waits_for_the_other_and_the_newer_one_serves()
    {
        await TakeOverAsync();
        _book.Record = null;
        await SeeAsync(_a.Start(), "record of the pair is missing or old");
        Assert.Equal("before newer", await TokensAsync(await _b.Start().StoreAsync()));
        await InSyncAsync();
        Assert.False(_a.Turn.IsCompleted);
    }

    [Fact]
    public async Task A_node_that_serves_old_data_by_an_old_record_gives_way()
    {
        var saved = await TakeOverAsync();
        Restore(saved);
        await using var seen = await (await _a.Start().StoreAsync()).MailboxAsync(Alice);
        var store = await _b.Start().StoreAsync();
        await (await _a.Turn).Lost.WaitAsync(Stop);
        await using var inbox = await store.MailboxAsync(Alice);
        Assert.Equal("before newer", await TokensAsync(store));
        Assert.True(inbox.Snapshot.HighestModSeq > seen.Snapshot.HighestModSeq && inbox.Snapshot.UidNext >= seen.Snapshot.UidNext);
    }

    [Fact]
    public async Task The_serving_node_corrects_a_restored_record()
    {
        var store = await FormAsync();
        var saved = _book.Record!;
        await _b.StopAsync();
        await store.DeliverAllAsync("alone");
        Restore(saved);
        await SeeAsync(_a, "has written it again");
        Assert.Null(_book.Record!.Standby);
    }

    [Fact]
    public async Task All_that_the_losing_branch_wrote_comes_back_by_a_repair()
    {
        var saved = await TakeOverAsync(async store =>
        {
            await using var inbox = await store.MailboxAsync(Alice);
            await inbox.StoreFlagsAsync([1], FlagChange.Add, MessageFlags.Flagged, ["kept"], null, Stop);
            await (await store.Engine.OpenUserAsync(Alice, Stop)).CreateAsync("Empty", SpecialUse.None, Stop);
            await using var sent = await store.MailboxAsync(Bob, "Sent");
            await store.AppendAsync(sent, "<appended@");
            await store.SetScriptAsync("fileinto 'Junk';");
        });
        Restore(saved);
        var store = await _a.Start().StoreAsync();
        await store.DeliverAllAsync(Enumerable.Repeat("more", 9));
        _b.Start();
        await InSyncAsync();
        Assert.True(_b.HasSaid("They are set aside in") && _a.HasSaid("They are set aside in"));
        Assert.Contains("set aside", store.Engine.Examine()?.Text, StringComparison.Ordinal);
        for (var run = 0; run < 2; run++)
        {
            Assert.Empty((await PutBackAsync(store)).Problems);
        }

        await using var inbox = await store.MailboxAsync(Alice);
        Assert.Equal(($"before {string.Join(' ', Enumerable.Repeat("more", 9))} newer", "appended"), (await TokensAsync(store), await TokensAsync(store, Bob, "Sent")));
        Assert.Equal(("", "kept", null), (await TokensAsync(store, name: "Empty"), inbox.Snapshot.Messages[0].Keywords.Single(), store.Engine.Examine()?.Text));
        Assert.DoesNotContain(2u, Uids(inbox));
        Assert.Equal(11, store.Engine.Parts.Archive.Search(Alice, default, DateTimeOffset.MaxValue).Count());
        await store.FilterAsync();
        Assert.Contains("Junk", await store.PlacesAsync(), StringComparison.Ordinal);

        // The standby learns that its file has been put back.
        await _b.StopAsync();
        await UntilAsync(() => _book.Record!.Standby is null);
        _b.Start();
        await InSyncAsync();
        Assert.Equal(["kept"], Directory.GetFileSystemEntries(Path.Combine(_b.Options.Data, "set-aside")).Select(Path.GetFileName));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_disk_from_a_snapshot_does_not_win(bool isBlockCopy)
    {
        await FormAsync();
        await StopBothAsync();
        CopyFolder(_a.Options.Data, _snapshot.Path);
        _b.Start();
        var store = await _a.Start().StoreAsync();
        await InSyncAsync();
        await store.DeliverAllAsync("newer");
        await StopBothAsync();
        CopyFolder(_snapshot.Path, _a.Options.Data, isBlockCopy);
        await SeeAsync(_a.Start(), "its own data are older than Consul's record");
        Assert.Equal("before newer", await TokensAsync(await _b.Start().StoreAsync()));
    }

    [Fact]
    public async Task An_empty_disk_does_not_win_even_if_consul_is_empty_too()
    {
        await TakeOverAsync();
        Directory.Delete(_a.Options.Data, recursive: true);
        _book.Record = null;
        await _a.Start().StoreAsync();
        Assert.Equal("before newer", await TokensAsync(await _b.Start().StoreAsync()));
    }

    [Fact]
    public async Task A_promoted_node_wins_and_reuses_no_uid()
    {
        var first = await FormAsync();
        await _b.StopAsync();
        await first.DeliverAllAsync("only-1", "only-2");
        var saved = _book.Record!;
        await _a.StopAsync();
        await _b.Waiting.PromoteAsync(Stop);
        await (await _b.Start().StoreAsync()).DeliverAllAsync("promoted");
        await _b.StopAsync();
        Restore(saved);
        await _a.Start().StoreAsync();
        var store = await _b.Start().StoreAsync();
        await _a.StopAsync();
        _a.Start();
        await InSyncAsync();
        await PutBackAsync(store);
        await using var inbox = await store.MailboxAsync(Alice);
        Assert.Equal(("before promoted only-1 only-2", true), (await TokensAsync(store), Uids(inbox)[1] > 3));
    }

    [Fact]
    public async Task What_a_node_did_without_its_pair_is_not_overwritten()
    {
        var store = await FormAsync();
        await _b.StopAsync();
        await using (var alone = await StoreEngine.OpenAsync(_b.Options, new SizeAnalyzer(), _b.Log, TimeProvider.System, Stop))
        {
            await Around(alone, _b.Options).DeliverAllAsync("theirs");
        }

        await store.DeliverAllAsync("others", "more");
        _b.Start();
        await InSyncAsync();
        await PutBackAsync(store);
        await _a.StopAsync();
        Assert.Equal("before others more theirs", await TokensAsync(await _b.StoreAsync()));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Folders_without_a_history_that_differ_need_an_operator_unless_consul_vouches(bool isVouched)
    {
        var saved = await TakeOverAsync();
        Array.ForEach([_a, _b], ForgetHistory);
        _book.Record = null;
        if (isVouched)
        {
            Restore(saved with { TermId = null, Position = 0 });
        }

        var store = await _a.Start().StoreAsync();
        await store.DeliverAllAsync("meanwhile");
        _b.Start();
        if (!isVouched)
        {
            await SeeAsync(_a, "neither their histories nor Consul say which is newer");
            await SeeAsync(_b, "neither their histories nor Consul say which is newer");
            await StopBothAsync();
            await _b.Waiting.PromoteAsync(Stop);
            store = await _b.Start().StoreAsync();
            Assert.Equal("before newer", await TokensAsync(store));
            _a.Start();
        }

        await InSyncAsync();
        await PutBackAsync(store);
        Assert.Equal(["before", "meanwhile", "newer"], (await TokensAsync(store)).Split(' ').Order());
    }

    [Fact]
    public async Task Equal_folders_without_a_history_need_nobody()
    {
        await FormAsync();
        await StopBothAsync();
        Array.ForEach([_a, _b], ForgetHistory);
        _book.Record = null;
        await _a.Start().StoreAsync();
        _b.Start();
        await InSyncAsync();
        Assert.False(Directory.Exists(Path.Combine(_b.Options.Data, "set-aside")));
    }

    [Fact]
    public async Task A_catch_up_goes_past_damage_and_the_standby_keeps_its_good_copy()
    {
        var first = await FormAsync();
        await _b.StopAsync();
        await first.DeliverAllAsync("lost", "after");
        Array.ForEach(["body of before", "body of lost"], text => Flip(_a.Options.Data, text));

        // A changed structure makes the standby ask for the content again.
        var (key, _) = first.Engine.Parts.Database.Rows(StoreTable.Structures).First();
        first.Engine.Parts.Committer.Commit(group => group.RenewStructure(StoreKeys.NumberOf(key), StructureRow.Write(new([], [], []))));
        _b.Start();
        await InSyncAsync();
        Assert.True(_a.HasSaid($"{Alice}, INBOX, UID 2"));
        await _a.StopAsync();
        var store = await _b.StoreAsync();
        Assert.Equal([2u], (await VerifyAsync(store)).Damaged.Where(one => one.Uid > 0).Select(one => one.Uid));
    }

    [Fact]
    public async Task A_repaired_node_does_not_take_from_the_other_what_it_has_lost()
    {
        var first = await FormAsync();
        await first.DeliverAsync("<shared@", Alice, Bob);
        await _b.StopAsync();
        await first.DeliverAllAsync("alone");
        await _a.StopAsync();
        var folder = _a.Options.Engine == EngineKind.Heap ? "heap" : "db";
        var log = FileWith(_a.Options.Data, Bob + "\0INBOX", folder);
        Flip(log, Offset(log, Bob + "\0INBOX"));
        Array.ForEach(folder == "heap" ? Directory.GetFiles(Path.Combine(_a.Options.Data, "db")) : [], File.Delete);
        Assert.True(await RepairOf(_a.Options).RunAsync(acceptsIncomplete: false, Stop));
        await SeeAsync(_a.Start(), "has been repaired");
        _b.Start();
        var store = await _a.StoreAsync();
        await InSyncAsync();
        await PutBackAsync(store);
        Assert.Equal(("before alone shared", "shared"), (await TokensAsync(store), await TokensAsync(store, Bob)));
    }

    [Fact]
    public async Task An_incomplete_copy_serves_only_after_two_commands_that_say_so()
    {
        await FormAsync();
        await StopBothAsync();
        await using (var copy = StoreEngine.Open(_b.Options, new SizeAnalyzer(), isCopy: true, _b.Log, TimeProvider.System))
        {
            new StoreCopy(copy.Parts).Begin(copy.Parts.Database.GetNumber(StoreKeys.StoreId)!.Value);
        }

        await SeeAsync(_b.Start(), "its own copy is incomplete");
        await _b.StopAsync();
        Assert.Contains("--accept-incomplete", (await Assert.ThrowsAsync<StoreUnusableException>(() => _b.Waiting.PromoteAsync(Stop))).Message, StringComparison.Ordinal);
        await RepairOf(_b.Options).RunAsync(acceptsIncomplete: true, Stop);
        await _b.Waiting.PromoteAsync(Stop);
        Assert.Equal("before", await TokensAsync(await _b.Start().StoreAsync()));
    }

    [Fact]
    public async Task An_empty_first_node_without_a_record_follows_the_node_that_has_the_mail()
    {
        await TakeOverAsync();
        _book.Record = null;
        Directory.Delete(_a.Options.Data, recursive: true);
        await SeeAsync(_b.Start(), "record of the pair is missing or old");
        _a.HandOver = TimeSpan.FromHours(1);
        _a.Start();
        Assert.Equal("before newer", await TokensAsync(await _b.StoreAsync()));
        await InSyncAsync();
    }

    [Fact]
    public async Task A_store_that_began_on_an_empty_disk_is_named_and_its_mail_can_be_added()
    {
        await TakeOverAsync();
        _book.Record = null;
        Directory.Delete(_a.Options.Data, recursive: true);
        var blank = await _a.Start().StoreAsync();
        await blank.DeliverAllAsync("anew");
        Assert.Contains("Delete neither", (await Assert.ThrowsAsync<StoreUnusableException>(() => _b.Start().Turn)).Message, StringComparison.Ordinal);
        await SeeAsync(_a, "Delete neither");

        var (backup, _) = await BackUpAsync(blank);
        await StopBothAsync();
        Directory.Delete(_a.Options.Data, recursive: true);
        await _b.Waiting.PromoteAsync(Stop);
        _a.Start();
        var store = await _b.Start().StoreAsync();
        await RestoreAsync(store, backup);
        Assert.Equal("before newer anew", await TokensAsync(store));
        await InSyncAsync();
    }

    [Fact]
    public async Task A_damaged_message_of_the_losing_branch_is_named_on_the_serving_node()
    {
        await TakeOverAsync();
        Flip(_b.Options.Data, "body of newer");
        await _a.Waiting.PromoteAsync(Stop);
        var store = await _a.Start().StoreAsync();
        _b.Start();
        await InSyncAsync();
        Assert.Single((await PutBackAsync(store)).Damaged, one => one.User == Alice && one.Problem.StartsWith("It was in INBOX, UID 2.", StringComparison.Ordinal));
    }

    // Leaves the folder as a version without histories wrote it.
    private static void ForgetHistory(PairNode node)
    {
        var copy = StoreEngine.Open(node.Options, new SizeAnalyzer(), isCopy: true, node.Log, TimeProvider.System);
        copy.Parts.Committer.Commit(group => Array.ForEach([StoreKeys.Terms, StoreKeys.Position], key => group.SetRow(StoreTable.Default, key, null)));
        copy.Close();
        var path = Path.Combine(node.Options.Data, "pair");
        File.WriteAllText(path, string.Join(' ', File.ReadAllText(path).Split(' ')[..2]) + "\n");
    }

    private Task SeeAsync(PairNode node, string text) => UntilAsync(() => node.HasSaid(text));

    private Task InSyncAsync() => UntilAsync(() => _book.Record?.Standby is not null && new[] { _a, _b }.Any(
        node => node.Turn.IsCompletedSuccessfully && node.Turn.Result is { Trouble: null, Lost.IsCompleted: false } serving
            && serving.Term == _book.Record.Term));

    private Task UntilAsync(Func<bool> condition) => Eventually.TrueAsync(
        condition, () => $"{_a.Turn.Exception}{_b.Turn.Exception}\n{string.Join('\n', _a.Log.Entries)}\n\n{string.Join('\n', _b.Log.Entries)}");

    private void Restore(PairRecord saved) => _book.Record = saved with { Version = ++_book.Index };

    // Stops both nodes at the same moment, as far as the record can tell.
    private async Task StopBothAsync()
    {
        (_a.Book.IsAway, _b.Book.IsAway) = (true, true);
        await _b.StopAsync();
        await _a.StopAsync();
        (_a.Book.IsAway, _b.Book.IsAway) = (false, false);
    }

    private async Task<TestStore> FormAsync()
    {
        (_a.Archive, _b.Archive) = (ArchiveTarget.Store, ArchiveTarget.Store);
        var store = await _a.Start().StoreAsync();
        _b.Start();
        await InSyncAsync();
        await store.DeliverAllAsync("before");
        return store;
    }

    // The second node takes over, gets mail, and stops. Returns the record from before the takeover.
    private async Task<PairRecord> TakeOverAsync(Func<TestStore, Task>? act = null)
    {
        await FormAsync();
        var saved = _book.Record!;
        await _a.StopAsync();
        var store = await _b.StoreAsync();
        await store.DeliverAllAsync("newer");
        await (act?.Invoke(store) ?? Task.CompletedTask);
        await _b.StopAsync();
        return saved;
    }

    public sealed class HeapAndHashed() : PairHistoryTests(EngineKind.Heap, EngineKind.Hashed);

    [Trait(Tier.Name, Tier.Slow)]
    public sealed class HashedAndHeap() : PairHistoryTests(EngineKind.Hashed, EngineKind.Heap);
}
