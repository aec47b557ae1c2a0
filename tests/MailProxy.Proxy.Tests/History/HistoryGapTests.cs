using System.Buffers;
using MailProxy.Proxy.History;
using MailProxy.Testing;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Proxy.Tests.History;

/// <summary>A search never takes what was not recorded for what did not happen.</summary>
public sealed class HistoryGapTests : IDisposable
{
    private static readonly DateTimeOffset Start = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly MailQuery ForBob = new("bob@example.org", null, null, null, null, 100);

    private readonly TempDirectory _temp = new();
    private readonly FakeTimeProvider _time = new(Start);

    private string Folder => _temp.File("history");

    public void Dispose() => _temp.Dispose();

    [Fact]
    public async Task Records_that_a_refusing_disk_has_cost_are_a_gap_at_once_and_for_good()
    {
        const int Sent = 50_000;
        using (var history = Open())
        {
            RefuseWrites(1);
            history.Add(Record(1));
            await Eventually.TrueAsync(() => history.Notice is not null);
            Enumerable.Range(0, Sent).ToList().ForEach(_ => history.Add(Record(2)));
            var open = Assert.Single(history.Search(ForBob).Gaps!);
            Assert.True(open is { Cause: GapCause.Unwritten, Until: null, Detail.Length: > 0 } && open.From <= At(1), $"{open}");

            _time.SetUtcNow(At(10));
            AllowWrites(1);
            await Eventually.TrueAsync(() => history.Search(ForBob).Gaps is [{ Cause: GapCause.Dropped }]);
        }

        using var restarted = Open();
        var gap = Assert.Single(restarted.Search(ForBob).Gaps!);
        Assert.True(gap.From <= At(2) && gap.Until == At(10), $"{gap}");
        Assert.Equal(Sent + 1, gap.Count + restarted.Search(new(null, null, null, null, null, Sent)).Records.Count);
        Assert.Empty(restarted.Search(ForBob with { Since = At(11) }).Gaps!);
        Assert.Empty(restarted.Search(ForBob with { Until = At(1) }).Gaps!);
    }

    [Fact]
    public async Task Restarts_while_the_disk_refuses_leave_one_gap()
    {
        WriteFile(1, 5);
        foreach (var minute in new[] { 10, 20 })
        {
            _time.SetUtcNow(At(minute));
            RefuseWrites(2);
            using var refused = Open();
            refused.Add(Record(minute));
            await Eventually.TrueAsync(() => refused.Notice is not null);
        }

        _time.SetUtcNow(At(30));
        using var history = Open();
        var open = Assert.Single(history.Search(ForBob).Gaps!);
        Assert.True(open.Cause == GapCause.Unwritten && open.From <= At(10), $"{open}");
        await Eventually.TrueAsync(() => history.Notice is not null);
        AllowWrites(2);
        await Eventually.TrueAsync(() => history.Search(ForBob).Gaps is [{ Cause: GapCause.Interrupted }]);
        Assert.Equal([new(GapCause.Interrupted, At(10), At(30))], history.Search(ForBob).Gaps!);
    }

    [Fact]
    public async Task A_crash_is_a_gap_from_the_last_record_to_the_next_start_and_is_noted_once()
    {
        WriteFile(1, 1, 5);
        await File.WriteAllTextAsync(Path.Combine(Folder, $"mail-p-open-{Start.ToUnixTimeMilliseconds()}"), "", TestContext.Current.CancellationToken);
        _time.SetUtcNow(At(10));
        using (var first = Open())
        {
            await Eventually.TrueAsync(() => first.Search(ForBob).Gaps is [{ Cause: GapCause.Interrupted }]);
        }

        using var history = Open();
        Assert.Equal([new(GapCause.Interrupted, At(5).AddSeconds(-1), At(10))], history.Search(ForBob).Gaps!);
    }

    [Fact]
    public async Task Old_files_an_orderly_restart_and_a_second_process_make_no_gap()
    {
        WriteFile(1, 1, 2);
        await File.AppendAllTextAsync(PathOf(1), $"{At(3).ToUnixTimeMilliseconds()}\t\u0015\t7\n", TestContext.Current.CancellationToken);
        using (var first = Open())
        {
            Open().Dispose();
            first.Add(Record(4));
            await Eventually.TrueAsync(() => first.Search(ForBob with { To = null }) is { Records.Count: 3, Gaps: [] });
        }

        using var history = Open();
        var found = history.Search(ForBob with { To = null, Since = Start });
        Assert.Equal((3, 7, 0), (found.Records.Count, found.LeftOut, found.Gaps!.Count));
    }

    [Fact]
    public void An_unreadable_file_is_a_gap_and_the_others_are_searched()
    {
        WriteThreeFiles();
        using var locked = new FileStream(PathOf(2), FileMode.Open, FileAccess.Read, FileShare.None);
        using var history = Open();
        var found = history.Search(ForBob with { To = null });
        Assert.Equal(4, found.Records.Count);
        Assert.Equal(new(GapCause.Unreadable, At(2), At(5)), Assert.Single(found.Gaps!) with { Detail = "" });
    }

    [Fact]
    public void A_deleted_file_is_a_gap_but_the_oldest_only_for_who_asks_for_its_time()
    {
        WriteThreeFiles();
        using var history = Open();
        File.Delete(PathOf(2));
        Assert.Equal([new(GapCause.Deleted, At(2), At(5))], history.Search(ForBob).Gaps!);

        File.Delete(PathOf(1));
        Assert.Empty(history.Search(ForBob).Gaps!);
        Assert.Empty(history.Search(ForBob with { Since = At(5) }).Gaps!);
        Assert.Equal([new(GapCause.Deleted, null, At(5))], history.Search(ForBob with { Since = At(3) }).Gaps!);
        Assert.Equal([new(GapCause.Deleted, null, At(5))], history.Search(ForBob with { Until = At(3) }).Gaps!);
    }

    [Fact]
    public async Task A_folder_that_is_deleted_under_a_running_proxy_is_a_gap()
    {
        using var history = Open();
        history.Add(Record(1));
        await Eventually.TrueAsync(() => history.Search(ForBob with { To = null }) is { Records.Count: 1, Gaps: [] });
        System.IO.Directory.Delete(Folder, recursive: true);
        Assert.Equal([new(GapCause.Deleted, null, null)], history.Search(ForBob).Gaps!);

        history.Add(Record(5));
        await Eventually.TrueAsync(() => history.Search(ForBob with { Since = Start }).Gaps is [{ Cause: GapCause.Deleted, Until: not null }]);
    }

    [Fact]
    public void A_search_that_runs_out_of_time_names_what_it_has_not_read()
    {
        WriteThreeFiles();
        using var history = Open();
        _time.AutoAdvanceAmount = TimeSpan.FromSeconds(1.5);
        var found = history.Search(ForBob);
        Assert.True(found is { HasMore: true, Gaps: [{ Cause: GapCause.NotSearched, From: null }] }, string.Join(' ', found.Gaps!));
    }

    [Fact]
    public void Each_record_that_zeros_or_a_cut_have_taken_lies_in_a_gap()
    {
        var random = new Random(1);
        int[] minutes = [.. Enumerable.Range(10, 20)];
        WriteFile(1, 1, 2);
        WriteFile(3, 50);
        using var history = Open();
        for (var round = 0; round < 200; round++)
        {
            WriteFile(2, minutes);
            var bytes = File.ReadAllBytes(PathOf(2));
            var at = random.Next(1, bytes.Length - 1);
            bytes.AsSpan(at, random.Next(1, Math.Min(400, bytes.Length - at))).Clear();
            File.WriteAllBytes(PathOf(2), round % 4 == 0 ? bytes[..(at + 1)] : bytes);

            var found = history.Search(ForBob with { To = null });
            var lost = minutes.Select(At).Except(found.Records.Select(record => record.Time)).ToList();
            Assert.NotEmpty(lost);
            Assert.All(lost, time => Assert.Contains(found.Gaps!, gap => gap.Cause == GapCause.Damaged && gap.From <= time && time <= gap.Until));
        }
    }

    [Fact]
    public void Very_many_gaps_are_joined_and_none_is_lost()
    {
        System.IO.Directory.CreateDirectory(Folder);
        var lines = new ArrayBufferWriter<byte>();
        foreach (var minute in Enumerable.Range(0, 500))
        {
            HistoryLine.WriteGap(lines, new(GapCause.Dropped, At(minute), At(minute + 1)) { Count = 2 });
        }

        File.WriteAllBytes(PathOf(1), lines.WrittenSpan);
        using var history = Open();
        var gaps = history.Search(ForBob).Gaps!;
        Assert.Equal((100, 1_000, At(500)), (gaps.Count, gaps.Sum(gap => gap.Count), gaps[^1].Until));
    }

    [Fact]
    public void A_gap_is_one_line_that_is_read_back_and_is_no_record()
    {
        var random = new Random(1);
        string[] pieces = ["\t", "\n", "\0", "\u0018", "\u0015", "9", "-", "x"];
        for (var round = 0; round < 2_000; round++)
        {
            var gap = new RecordGap(random.GetItems(Enum.GetValues<GapCause>(), 1)[0], round % 2 == 0 ? null : At(round), At(round + 1))
            {
                Count = round % 3 == 0 ? null : round,
                Detail = string.Concat(random.GetItems(pieces, random.Next(12))),
            };
            var output = new ArrayBufferWriter<byte>();
            HistoryLine.WriteGap(output, gap);
            var line = output.WrittenSpan[..^1].ToArray();
            Assert.Equal(gap with { Detail = HistoryLine.FieldOf(gap.Detail) }, HistoryLine.ReadGap(line));
            Assert.Equal((null, null), (HistoryLine.Read(line), HistoryLine.ReadLeftOut(line)));

            line[random.Next(line.Length)] = random.GetItems("\t9-\0"u8, 1)[0];
            Assert.Null(Xunit.Record.Exception(() => HistoryLine.ReadGap(line.AsSpan(0, random.Next(line.Length + 1)))));
        }
    }

    private static DateTimeOffset At(int minute) => Start.AddMinutes(minute);

    private static MailRecord Record(int minute) =>
        new(At(minute), MailFate.Delivered, "alice@example.org", "", "me@example.net", "", "1@example.net", "s.1", "mx", "192.0.2.1", "250 OK", "store-1", "");

    private MailHistory Open() => new(new() { Folder = Folder }, "p", _time);

    private string PathOf(int number) => Path.Combine(Folder, $"mail-p-{number:D10}.tsv");

    // Like a full disk, a folder in the next file's place refuses lines, and still takes empty files.
    private void RefuseWrites(int number) => System.IO.Directory.CreateDirectory(PathOf(number));

    private void AllowWrites(int number) => System.IO.Directory.Delete(PathOf(number));

    private void WriteThreeFiles()
    {
        WriteFile(1, 1, 2);
        WriteFile(2, 3, 4);
        WriteFile(3, 5, 6);
    }

    private void WriteFile(int number, params int[] minutes)
    {
        System.IO.Directory.CreateDirectory(Folder);
        var lines = new ArrayBufferWriter<byte>();
        Array.ForEach(minutes, minute => HistoryLine.Write(lines, Record(minute)));
        File.WriteAllBytes(PathOf(number), lines.WrittenSpan);
    }
}
