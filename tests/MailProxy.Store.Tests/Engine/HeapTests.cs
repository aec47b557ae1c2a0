using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Database;
using MailProxy.Store.Engine.Disk;
using MailProxy.Store.Tests.Moves;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Engine;

public sealed class HeapTests
{
    private const int Segment = 100_000;

    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 3, 1, 12, 0, 0, TimeSpan.Zero));

    [Fact]
    public async Task A_new_folder_is_a_heap_and_a_delivery_costs_one_write_and_one_sync()
    {
        await using var store = await OpenAsync();
        var files = store.Engine.Counters.Files;
        var before = (files[DiskCount.FileSyncs] + 1, files[DiskCount.IndexSyncs], files[DiskCount.Created], files[DiskCount.FolderSyncs]);
        await store.DeliverAsync(Content(1), Alice, Bob);
        Assert.Equal(EngineKind.Heap, store.Engine.Kind);
        Assert.Equal(before, (files[DiskCount.FileSyncs], files[DiskCount.IndexSyncs], files[DiskCount.Created], files[DiskCount.FolderSyncs]));
    }

    [Fact]
    public async Task Direct_and_cached_writes_take_turns_in_one_segment()
    {
        await using var store = await OpenAsync();
        var random = new Random(1);
        List<string> contents = [];
        for (var number = 1; number <= 60; number++)
        {
            var length = (number % 4) switch { 0 => random.Next(20, 9_000), 1 => random.Next(32_000, 33_000), _ => random.Next(40_000, 40_000 * number) };
            contents.Add($"message {number}\r\n".PadRight(length, (char)('a' + (number % 26))));
            await store.DeliverAsync(contents[^1], Alice);
            await using var inbox = await store.MailboxAsync(Alice);
            Assert.Equal(contents[^1], await ContentAsync(inbox, (uint)number));
            if (number % 25 == 0)
            {
                await inbox.DisposeAsync();
                await store.ReopenAsync();
            }
        }

        Assert.InRange(Size(store), contents.Sum(content => content.Length), contents.Sum(content => content.Length + 5_000));
        await AssertRebuildsAsync(store, await MailDump.OfAsync(store, Alice));
    }

    [Fact]
    public async Task Space_is_won_back_in_the_quiet_hours()
    {
        await using var store = await FilledAsync(100);
        await ExpungeAsync(store, uid => uid % 2 == 0);
        var (expected, full) = (await MailDump.OfAsync(store, Alice), Size(store));
        await using var inbox = await store.MailboxAsync(Alice);
        await using var open = await inbox.OpenContentAsync(1, Stop);

        await store.Engine.Reclaimer!.RunAsync();
        Assert.Equal(full, Size(store));

        _time.Advance(TimeSpan.FromHours(14));
        await store.Engine.Reclaimer.RunAsync();
        Assert.InRange(Size(store), 50 * 10_000, 50 * 10_000 * 1.2);
        Assert.Equal(Content(1), await new StreamReader(open!).ReadToEndAsync(Stop));
        Assert.Equal(expected, await MailDump.OfAsync(store, Alice));
        Assert.DoesNotContain(Files(store, "*"), file => File.ReadAllText(file).Contains(Content(100), StringComparison.Ordinal));
        await AssertRebuildsAsync(store, expected);
    }

    [Fact]
    public async Task Segments_without_mail_go_at_any_time_and_a_checkpoint_replaces_their_rows()
    {
        await using var store = await FilledAsync(400);
        await ExpungeAsync(store, uid => uid != 200);
        var expected = await MailDump.OfAsync(store, Alice);
        await store.Engine.Reclaimer!.RunAsync();
        Assert.InRange(Files(store, "*.segment").Length, 1, 3);
        await AssertRebuildsAsync(store, expected);

        _time.Advance(TimeSpan.FromHours(14));
        await store.Engine.Reclaimer.RunAsync();
        Assert.Single(Files(store, "*.checkpoint"));
        Assert.Empty(Files(store, "*.rows"));
        await store.DeliverAsync("after the checkpoint", Alice);
        await AssertRebuildsAsync(store, await MailDump.OfAsync(store, Alice));
    }

    [Fact]
    public async Task A_power_failure_may_cut_the_last_write_anywhere()
    {
        await using var store = await FilledAsync(2);
        var expected = await MailDump.OfAsync(store, Alice);
        await using var before = store.Crashed();
        var segment = Path.GetFileName(Files(store, "*.segment").Single());
        var length = (int)Size(store);
        await store.DeliverAsync(Content(3), Alice);
        var whole = await File.ReadAllBytesAsync(Files(store, "*.segment").Single(), Stop);
        var withoutBlob = whole.ToArray();
        Array.Clear(withoutBlob, length + 4_096, 4_096);

        foreach (var left in new[] { whole[..(length + 1)], whole[..(length + 24)], whole[..(length + 10_024)], whole[..^1], withoutBlob,
            [.. whole[..length], .. new byte[5_000]] })
        {
            await using var crashed = before.Crashed();
            await File.WriteAllBytesAsync(Path.Combine(crashed.Data, "heap", segment), left, Stop);
            await crashed.ReopenAsync();
            Assert.Equal(WithoutCounters(expected), WithoutCounters(await MailDump.OfAsync(crashed, Alice)));
            await crashed.DeliverAsync("next", Alice);
            await AssertRebuildsAsync(crashed, await MailDump.OfAsync(crashed, Alice));
        }

        // Simulate a crash in which the write to the segment was synced, but its entry in the index was lost.
        await File.WriteAllBytesAsync(Path.Combine(before.Data, "heap", segment), whole, Stop);
        await before.ReopenAsync();
        Assert.Equal(await MailDump.OfAsync(store, Alice), await MailDump.OfAsync(before, Alice));

        // After a cut, each mailbox skips UIDs and mod-sequences.
        static string WithoutCounters(string dump) => System.Text.RegularExpressions.Regex.Replace(dump, @"(?m)^(  \d+)( \d+)+", "$1");
    }

    [Fact]
    public async Task A_damaged_message_is_an_error_and_harms_no_other()
    {
        await using var store = await FilledAsync(30);
        await store.CloseAsync();
        var path = Files(store, "*.segment").Order(StringComparer.Ordinal).First();
        var octets = await File.ReadAllBytesAsync(path, Stop);
        octets[5_000] ^= 1;
        await File.WriteAllBytesAsync(path, octets, Stop);
        Directory.Delete(Path.Combine(store.Data, "db"), recursive: true);
        await store.ReopenAsync();
        await ExpungeAsync(store, uid => uid > 2);
        _time.Advance(TimeSpan.FromHours(14));
        await store.Engine.Reclaimer!.RunAsync();

        await using var inbox = await store.MailboxAsync(Alice);
        Assert.Contains($"{path} is damaged", (await Assert.ThrowsAnyAsync<IOException>(() => ContentAsync(inbox, 1))).Message, StringComparison.Ordinal);
        Assert.Equal(Content(2), await ContentAsync(inbox, 2));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_heap_that_lacks_a_segment_is_refused(bool hasIndex)
    {
        await using var store = await FilledAsync(30);
        await store.CloseAsync();
        var segments = Files(store, "*.segment").Order(StringComparer.Ordinal).ToList();
        File.Delete(segments[hasIndex ? ^1 : 1]);
        if (!hasIndex)
        {
            Directory.Delete(Path.Combine(store.Data, "db"), recursive: true);
        }

        for (var start = 0; start < 2; start++)
        {
            Assert.Contains("is missing", (await Assert.ThrowsAsync<StoreDamagedException>(store.ReopenAsync)).Message, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData(1, 5, 0, false)]
    [InlineData(1, 5, 1, true)]
    [InlineData(1, 5, 5, false)]
    [InlineData(22, 4, 23, true)]
    [InlineData(22, 4, 3, true)]
    [InlineData(22, 4, 12, false)]
    [InlineData(3, 3, 12, true)]
    public void Quiet_hours_may_pass_midnight(int from, int until, int hour, bool isQuiet) => Assert.Equal(
        isQuiet, new Store.Engine.Heap.HeapOptions { QuietFrom = TimeSpan.FromHours(from), QuietUntil = TimeSpan.FromHours(until) }.IsQuiet(
            TimeSpan.FromHours(hour)));

    private static string Content(int number) => $"message {number}\r\n".PadRight(10_000, 'x');

    private static string[] Files(TestStore store, string pattern) => Directory.GetFiles(Path.Combine(store.Data, "heap"), pattern);

    private static long Size(TestStore store) => Files(store, "*").Sum(file => new FileInfo(file).Length);

    private static async Task ExpungeAsync(TestStore store, Func<uint, bool> isGone)
    {
        await using var inbox = await store.MailboxAsync(Alice);
        await inbox.ExpungeAsync([.. Uids(inbox).Where(isGone)], Stop);
        await store.Engine.DrainGarbageAsync();
    }

    private static async Task AssertRebuildsAsync(TestStore store, string expected)
    {
        var blobs = store.Rows(StoreTable.Blobs);
        await store.CloseAsync();
        Directory.Delete(Path.Combine(store.Data, "db"), recursive: true);
        await store.ReopenAsync();
        Assert.Equal((expected, blobs), (await MailDump.OfAsync(store, Alice), store.Rows(StoreTable.Blobs)));
    }

    private async Task<TestStore> FilledAsync(int messages)
    {
        var store = await OpenAsync(options => options.Heap.SegmentOctets = Segment, _time);
        for (var number = 1; number <= messages; number++)
        {
            await store.DeliverAsync(Content(number), Alice);
        }

        return store;
    }
}
