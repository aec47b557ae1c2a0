using MailProxy.MoveApi;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Maildir;
using MailProxy.Store.Engine.Repair;
using MailProxy.Store.Engine.Transfer;
using MailProxy.Store.Tests.Engine;
using MailProxy.Store.Tests.Moves;
using MailProxy.Testing;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;
using static MailProxy.Store.Tests.Repair.Faults;

namespace MailProxy.Store.Tests.Repair;

/// <summary>Under one UIDVALIDITY, a UID never means another message, and no mod-sequence falls.</summary>
public sealed class SetbackTests
{
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2027, 3, 1, 12, 0, 0, TimeSpan.Zero));

    [Theory]
    [InlineData(EngineKind.Heap, false)]
    [InlineData(EngineKind.Hashed, true)]
    [InlineData(EngineKind.Database, false, Traits = [Tier.Name, Tier.Servers])]
    public async Task The_same_backup_can_replace_one_lost_store_after_another(EngineKind engine, bool isOfOlderVersion)
    {
        await using var first = await OpenAsync(time: _time);
        await first.DeliverAllAsync("saved");
        var items = await MailTar.ReadAsync(new MemoryStream((await BackUpAsync(first)).File), null, Array.MaxLength, Stop).ToListAsync(Stop);
        var client = new Client();
        await client.LiveAsync(first);
        for (var life = 0; life < 3; life++)
        {
            _time.Advance(TimeSpan.FromMinutes(1));
            await using var store = await OpenAsync(options => options.Engine = engine, _time);
            items.ForEach(item => item.Content?.Position = 0);
            await ImportAsync(
                store, items.Select(item => isOfOlderVersion && item is MailboxItem mailbox ? mailbox with { Time = null, HighestModSeq = null } : item));
            await store.ReopenAsync();
            await client.LiveAsync(store);
        }
    }

    [Fact]
    public async Task Mail_that_arrives_during_a_restore_or_after_a_broken_one_gets_an_unused_uid()
    {
        await using var first = await OpenAsync(time: _time);
        await first.DeliverAllAsync("saved", "second");
        var (backup, _) = await BackUpAsync(first);
        var client = new Client();
        await client.LiveAsync(first);
        await using var store = await OpenAsync(time: _time);
        await Assert.ThrowsAsync<IOException>(() => RestoreAsync(store, backup[..backup.AsSpan().IndexOf("body of saved"u8)]));
        await store.ReopenAsync();
        await store.DeliverAllAsync("between");
        await RestoreAsync(store, backup);
        Assert.Equal("between saved second", await TokensAsync(store));
        await client.LiveAsync(store, keepsUids: false);
    }

    [Fact]
    public async Task A_maildir_keeps_the_uids_of_its_second_pass_and_new_mail_skips_those_of_the_old_server()
    {
        using var folder = new TempDirectory();
        await using var node = await MoveNode.OpenAsync("store-1");
        Directory.CreateDirectory(folder.File("cur"));
        await File.WriteAllTextAsync(folder.File("dovecot-uidlist"), "3 V1500000000 N1\n", Stop);
        foreach (var uid in new[] { 1, 2 })
        {
            await File.AppendAllTextAsync(folder.File("dovecot-uidlist"), $"{uid} :m{uid}\n", Stop);
            await File.WriteAllTextAsync(folder.File($"cur/m{uid}:2,S"), Mail($"m{uid}"), Stop);
            await ImportAsync(node.Store, MaildirReader.Read(folder.Path, Alice));
        }

        // The floor must travel with the user.
        await using var target = await MoveNode.OpenAsync("store-2");
        var hold = (await node.Client.HoldAsync(Alice, new HoldRequest("move-1", 600), Stop)).Hold!;
        await target.PullWellAsync(Alice, "move-1", node);
        await target.Client.ActivateAsync(Alice, new ActivateRequest("move-1", hold), Stop);
        await target.Store.DeliverAllAsync("new");
        await using var inbox = await target.Store.MailboxAsync(Alice);
        Assert.Equal((1500000000u, 1u, 2u), (inbox.UidValidity, Uids(inbox)[0], Uids(inbox)[1]));
        Assert.True(Uids(inbox)[2] > 100_000 && inbox.Snapshot.Messages[0].ModSeq > uint.MaxValue);
    }

    [Theory]
    [InlineData(EngineKind.Heap, false)]
    [InlineData(EngineKind.Maildir, false)]
    [InlineData(EngineKind.Hashed, true)]
    public async Task A_folder_from_a_backup_is_noticed_and_a_snapshot_can_be_declared(EngineKind engine, bool isBlockCopy)
    {
        using var saved = new TempDirectory();
        await using var store = await OpenAsync(options => options.Engine = engine, _time);
        await store.DeliverAllAsync("saved");
        await store.CloseAsync();
        CopyFolder(store.Data, saved.Path, isBlockCopy);
        await store.ReopenAsync();
        var client = new Client();
        for (var life = 0; life < 3; life++)
        {
            await client.LiveAsync(store);
            await store.CloseAsync();
            _time.Advance(TimeSpan.FromMinutes(1));
            CopyFolder(saved.Path, store.Data, isBlockCopy);
            (isBlockCopy ? RepairOf(store.Options) : null)?.NoteRollBack();
            await store.ReopenAsync();
        }
    }

    [Fact]
    public async Task New_mailboxes_get_other_uidvalidities_in_each_life_of_a_copy()
    {
        using var saved = new TempDirectory();
        await using var store = await OpenAsync(time: _time);
        await store.DeliverAllAsync("saved");
        await store.CloseAsync();
        CopyFolder(store.Data, saved.Path, isBlockCopy: false);
        HashSet<uint> seen = [];
        for (var life = 0; life < 4; life++)
        {
            CopyFolder(saved.Path, store.Data, isBlockCopy: false);
            await store.ReopenAsync();
            await using (var inbox = await store.MailboxAsync(Bob))
            {
                seen.Add(inbox.Snapshot.UidValidity);
            }

            await store.CloseAsync();
        }

        // The values are random, so two may be the same once in 16,000 runs.
        Assert.InRange(seen.Count, 3, 4);
    }

    [Fact]
    public async Task An_ordinary_start_and_a_restore_of_deleted_mail_skip_nothing()
    {
        await using var store = await OpenAsync();
        await store.DeliverAllAsync("one");
        await RestoreAsync(store, (await BackUpAsync(store)).File);
        await store.ReopenAsync();
        await using var crashed = store.Crashed();
        await crashed.ReopenAsync();
        await crashed.DeliverAllAsync("two");
        await using var inbox = await crashed.MailboxAsync(Alice);
        Assert.Equal((3u, 3ul), (inbox.Snapshot.UidNext, inbox.Snapshot.HighestModSeq));
    }

    [Fact]
    public async Task A_mailbox_without_room_for_the_gap_gets_another_uidvalidity()
    {
        await using var store = await OpenAsync(time: _time);
        await ImportAsync(store, [new MailboxItem(Alice, "INBOX", SpecialUse.None, 7, Setback.MaxUid - 150_000) { Time = _time.GetUtcNow() }]);
        await store.CloseAsync();
        RepairOf(store.Options).NoteRollBack();
        await store.ReopenAsync();
        await store.DeliverAllAsync("new");
        await using var inbox = await store.MailboxAsync(Alice);
        Assert.True(inbox.UidValidity > 7 && Uids(inbox)[0] < Setback.MaxUid);
    }

    private static Task ImportAsync(TestStore store, IEnumerable<MailItem> items) =>
        new MailDesk(store.Engine, ownsEngine: false).ImportAsync(items.ToAsyncEnumerable(), new(), Stop);

    /// <summary>Remembers what a mail program has seen of Alice's INBOX, whose first message is "saved".</summary>
    private sealed class Client
    {
        private readonly Dictionary<uint, string> _known = [];
        private MailboxSnapshot? _last;

        public async Task LiveAsync(TestStore store, bool keepsUids = true)
        {
            await using var inbox = await store.MailboxAsync(Alice);
            var first = inbox.Snapshot;
            Assert.True(_last is null || first.UidValidity == _last.UidValidity);
            Assert.True(_last is null || (first.UidNext >= _last.UidNext && first.Messages.All(message => message.ModSeq > _last.HighestModSeq)));
            Assert.True(!keepsUids || await ContentAsync(inbox, 1) == Mail("saved"));
            await store.DeliverAllAsync(Enumerable.Range(0, 3).Select(_ => Guid.NewGuid().ToString()));
            await inbox.StoreFlagsAsync(Uids(inbox), FlagChange.Add, MessageFlags.Flagged, [], null, Stop);
            foreach (var uid in Uids(inbox))
            {
                var content = (await ContentAsync(inbox, uid))!;
                Assert.Equal(_known.GetValueOrDefault(uid, content), _known[uid] = content);
            }

            _last = inbox.Snapshot;
        }
    }
}
