using MailProxy.MoveApi;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Commit;
using MailProxy.Store.Engine.Contents;
using MailProxy.Store.Engine.Database;
using MailProxy.Store.Engine.Disk;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Engine;

public sealed class FaultTests() : EngineTests(EngineKind.Hashed)
{
    [Fact]
    public async Task New_mail_is_refused_when_the_disk_is_nearly_full()
    {
        await using var store = await TestStore.OpenAsync(options => options.MinFreeOctets = long.MaxValue);
        var fault = await Assert.ThrowsAsync<StoreFaultException>(() => store.DeliverAsync("x", Alice));
        Assert.Equal(StoreFaultKind.DiskFull, fault.Kind);
        Assert.True(fault.IsTemporary);
        await using var inbox = await store.MailboxAsync(Alice);
        Assert.Empty(inbox.Snapshot.Messages);
    }

    [Theory]
    [InlineData(28, StoreFaultKind.DiskFull)]
    [InlineData(122, StoreFaultKind.DiskFull)]
    [InlineData(5, StoreFaultKind.Failed)]
    public void Disk_errors_are_mapped_to_the_right_kind(int errno, StoreFaultKind kind)
    {
        var fault = StoreFaultException.From(new IOException("text", errno), "testing");
        Assert.Equal(kind, fault.Kind);
        Assert.Contains("testing", fault.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_link_that_cannot_be_made_fails_its_delivery_only()
    {
        await using var store = await TestStore.OpenAsync();
        var obstacle = Path.Combine(store.Data, "messages", "00");
        await File.WriteAllTextAsync(obstacle, "not a folder", Stop);
        var fault = await Assert.ThrowsAsync<StoreFaultException>(() => store.DeliverAsync("x", Alice, Bob));
        Assert.Equal(StoreFaultKind.Failed, fault.Kind);
        Assert.Empty(store.DraftFiles());
        File.Delete(obstacle);

        await store.DeliverAsync("y", Alice, Bob);
        await using var inbox = await store.MailboxAsync(Alice);
        Assert.Equal("y", await ContentAsync(inbox, Assert.Single(Uids(inbox))));
        await store.ReopenAsync();
        Assert.Equal(2, store.MessageFiles().Length);
    }

    [Fact]
    public async Task A_failed_change_removes_only_its_own_links()
    {
        await using var parts = new CommitterParts();
        var source = parts.NewFile();
        var first = new TaskCompletionSource();
        var blocker = parts.Committer.SubmitAsync(
            group =>
            {
                first.Task.GetAwaiter().GetResult(); // until the two below wait for the same group
                return group.AddLink(source);
            },
            Stop);
        var good = parts.Committer.SubmitAsync(group => CommitterParts.Keep(group, source), Stop);
        var bad = parts.Committer.SubmitAsync<ulong>(
            group =>
            {
                group.AddLink(source);
                throw new IOException("no space", 28);
            },
            Stop);
        first.SetResult();

        await blocker;
        var kept = await good;
        var fault = await Assert.ThrowsAsync<StoreFaultException>(() => bad);
        Assert.Equal(StoreFaultKind.DiskFull, fault.Kind);
        await parts.Sweeper.DrainAsync();
        Assert.True(File.Exists(parts.Folders.LinkPath(kept)));
        Assert.False(File.Exists(parts.Folders.LinkPath(kept + 1)));
    }

    [Fact]
    public async Task A_folder_that_cannot_be_synced_fails_the_group_and_the_next_one_works()
    {
        await using var parts = new CommitterParts();
        var source = parts.NewFile();
        var lost = parts.Committer.SubmitAsync(
            group =>
            {
                var link = CommitterParts.Keep(group, source);
                Directory.Delete(parts.Folders.FoldersOf(link)[0], recursive: true);
                return link;
            },
            Stop);
        await Assert.ThrowsAsync<StoreFaultException>(() => lost);

        var kept = await parts.Committer.SubmitAsync(group => CommitterParts.Keep(group, source), Stop);
        Assert.Equal(1, parts.Counters.Groups);
        await parts.Sweeper.DrainAsync();
        Assert.True(File.Exists(parts.Folders.LinkPath(kept)));
    }

    [Fact]
    public async Task After_a_failed_database_write_everything_is_refused()
    {
        await using var parts = new CommitterParts();
        var source = parts.NewFile();
        parts.Database.Dispose();
        var first = await Assert.ThrowsAsync<StoreFaultException>(
            () => parts.Committer.SubmitAsync(group => CommitterParts.Keep(group, source), Stop));
        var second = await Assert.ThrowsAsync<StoreFaultException>(
            () => parts.Committer.SubmitAsync(group => CommitterParts.Keep(group, source), Stop));
        Assert.Contains("restarted", first.Message, StringComparison.Ordinal);
        Assert.Equal(first.Message, second.Message);
        Assert.Single(Directory.GetFiles(parts.Folders.Messages, "*", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task A_closed_engine_refuses_all_calls()
    {
        await using var store = await TestStore.OpenAsync();
        var engine = store.Engine;
        await using var draft = await store.DraftAsync("x");
        var mail = await engine.OpenUserAsync(Alice, Stop);
        await store.CloseAsync();
        await Assert.ThrowsAsync<StoreFaultException>(() => engine.DeliverAsync(draft, [Alice], Stop).AsTask());
        await Assert.ThrowsAsync<StoreFaultException>(() => mail.CreateAsync("late", SpecialUse.None, Stop).AsTask());
        await engine.DisposeAsync();
    }

    /// <summary>Gives access to the store's committer, which writes changes in groups, and to the parts around it.</summary>
    private sealed class CommitterParts : IAsyncDisposable
    {
        private readonly StoreEngine _engine;

        public CommitterParts() => _engine = StoreEngine.Open(
            new StoreOptions { Data = Directory.CreateTempSubdirectory("mailproxy-store-").FullName, Engine = EngineKind.Hashed }, new SizeAnalyzer(),
            isCopy: false, NullLogger.Instance, TimeProvider.System);

        public StoreFolders Folders => _engine.Parts.Folders;

        public StoreDatabase Database => _engine.Parts.Database;

        public Sweeper Sweeper => _engine.Parts.Sweeper;

        public Committer Committer => _engine.Parts.Committer;

        public StoreCounters Counters => _engine.Counters;

        /// <summary>Returns a draft that has a file in tmp.</summary>
        public MessageDraft NewFile()
        {
            var draft = _engine.Parts.Contents.NewDraft();
            draft.CopyFrom(new MemoryStream(new byte[20_000]), 20_000);
            return draft;
        }

        /// <summary>Adds a link to the draft's content. Also creates a mailbox, so that the group has something to write.</summary>
        public static ulong Keep(CommitGroup group, MessageDraft source)
        {
            var link = group.AddLink(source);
            group.NewMailbox();
            return link;
        }

        public async ValueTask DisposeAsync()
        {
            await _engine.DisposeAsync();
            Directory.Delete(Folders.Data, recursive: true);
        }
    }
}
