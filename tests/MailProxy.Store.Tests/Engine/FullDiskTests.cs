using MailProxy.MoveApi;
using MailProxy.Store.Engine;
using MailProxy.Testing;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Engine;

/// <summary>A store on a disk that is full for a while.</summary>
public abstract class FullDiskTests(EngineKind engine) : EngineTests(engine)
{
    // With long keywords, each change writes a lot to the database's log.
    private static readonly string[] Long = [.. Enumerable.Range(0, 20).Select(number => new string((char)('a' + number), 200))];

    private readonly FakeTimeProvider _time = new(DateTimeOffset.UtcNow);

    [Fact]
    public async Task On_a_full_disk_mail_can_be_read_and_changes_work_again_when_there_is_room()
    {
        await using var disk = await SmallDisk.MountAsync(64);
        await using var store = await OpenAsync(disk, 0);
        string[] contents = [.. Enumerable.Range(0, 200).Select(number => $"message {number}")];
        foreach (var content in contents)
        {
            await store.DeliverAsync(content, Alice);
        }

        Assert.Null(store.Engine.Examine());

        // The fake clock is stopped, so the store still trusts its last check of free space. The database tries to write, and fails.
        File.Delete(Reserve(store));
        disk.Fill();
        await using (var inbox = await store.MailboxAsync(Alice))
        {
            var fault = await Assert.ThrowsAsync<StoreFaultException>(() => ChangeUntilRefusedAsync(inbox));
            Assert.Equal(StoreFaultKind.DiskFull, fault.Kind);
            Assert.Equal("The disk is full: nothing can be changed until there is free space.", store.Engine.Examine()?.Text);
            Assert.Equal(contents.Order(), await ContentsAsync(inbox));
            await Assert.ThrowsAsync<StoreFaultException>(() => store.DeliverAsync("refused", Alice));
            await Assert.ThrowsAsync<StoreFaultException>(() => inbox.ExpungeAsync([1], Stop).AsTask());

            disk.Free();
            _time.Advance(TimeSpan.FromSeconds(10));
            await store.DeliverAsync("after", Alice);
            await inbox.ExpungeAsync([1], Stop);
            Assert.Null(store.Engine.Examine());
            Assert.Equal(contents.Skip(1).Append("after").Order(), await ContentsAsync(inbox));
        }

        // The same mail must be there after a crash.
        var crashed = store.Crashed();
        await using (crashed)
        {
            await crashed.ReopenAsync();
            await AssertSameAsync(store, crashed);
        }

        await store.ReopenAsync();
        await store.Engine.DrainGarbageAsync();
        Assert.Equal(contents.Length, store.StoredLinks());
    }

    [Fact]
    public async Task On_a_full_disk_mail_can_be_deleted_and_the_store_starts()
    {
        await using var disk = await SmallDisk.MountAsync(128);
        await using var store = await OpenAsync(disk, 24 << 20);
        await store.DeliverAsync("one", Alice);
        await store.DeliverAsync("two", Alice);
        Assert.True(File.Exists(Reserve(store)));
        disk.Fill();
        _time.Advance(TimeSpan.FromSeconds(2));
        await using (var inbox = await store.MailboxAsync(Alice))
        {
            Assert.Equal("The disk is nearly full: new mail is refused.", store.Engine.Examine()?.Text);
            Assert.Equal(StoreFaultKind.DiskFull, (await Assert.ThrowsAsync<StoreFaultException>(() => store.DeliverAsync("three", Alice))).Kind);
            await inbox.ExpungeAsync([1], Stop);
            Assert.False(File.Exists(Reserve(store)));
        }

        for (var start = 0; start < 5; start++)
        {
            await store.ReopenAsync();
        }

        await using (var inbox = await store.MailboxAsync(Alice))
        {
            Assert.Equal(["two"], await ContentsAsync(inbox));
        }

        disk.Free();
        _time.Advance(TimeSpan.FromSeconds(2));
        await store.DeliverAsync("three", Alice);
        Assert.Null(store.Engine.Examine());
        Assert.True(File.Exists(Reserve(store)));
    }

    private static string Reserve(TestStore store) => Path.Combine(store.Data, "db", "reserve");

    private async Task<TestStore> OpenAsync(SmallDisk disk, long minFreeOctets) => await TestStore.OpenAsync(
        options =>
        {
            Directory.Delete(options.Data);
            (options.Data, options.MinFreeOctets) = (Path.Combine(disk.Folder, "data"), minFreeOctets);
        },
        _time);

    private static async Task ChangeUntilRefusedAsync(IMailbox inbox)
    {
        uint[] all = [.. Uids(inbox)];
        for (var round = 0; round < 10_000; round++)
        {
            await inbox.StoreFlagsAsync(all, round % 2 == 0 ? FlagChange.Add : FlagChange.Remove, MessageFlags.None, Long, null, Stop);
        }
    }

    private static async Task<IReadOnlyList<string?>> ContentsAsync(IMailbox mailbox)
    {
        List<string?> contents = [];
        foreach (var uid in Uids(mailbox))
        {
            contents.Add(await ContentAsync(mailbox, uid));
        }

        return [.. contents.Order()];
    }

    private static async Task AssertSameAsync(TestStore store, TestStore other)
    {
        await using var expected = await store.MailboxAsync(Alice);
        await using var found = await other.MailboxAsync(Alice);
        Assert.Equal(expected.Snapshot.Messages.Select(Row), found.Snapshot.Messages.Select(Row));
        Assert.Equal(await ContentsAsync(expected), await ContentsAsync(found));
    }

    private static string Row(MessageEntry message) => $"{message.Uid} {message.ModSeq} {message.Flags} {string.Join(' ', message.Keywords)}";

    [Trait(Tier.Name, Tier.Servers)]
    public sealed class Hashed() : FullDiskTests(EngineKind.Hashed);

    [Trait(Tier.Name, Tier.Servers)]
    public sealed class Heap() : FullDiskTests(EngineKind.Heap);
}
