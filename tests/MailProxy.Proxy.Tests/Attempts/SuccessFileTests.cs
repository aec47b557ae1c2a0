using System.Net;
using System.Text;
using MailProxy.Proxy.Attempts;
using MailProxy.Proxy.Tests.Rig;
using MailProxy.Testing;
using Microsoft.Extensions.Logging;
using Xunit;

namespace MailProxy.Proxy.Tests.Attempts;

public sealed class SuccessFileTests : IDisposable
{
    private static readonly IPEndPoint Home = IPEndPoint.Parse("192.0.2.1:50000");

    private readonly TempDirectory _folder = new();
    private readonly RigClock _time = new(new DateTimeOffset(2026, 11, 24, 12, 0, 0, TimeSpan.Zero));
    private readonly RecordingLogger _log = new();

    private string Folder => _folder.File("history");

    private string Saved => Assert.Single(System.IO.Directory.GetFiles(Folder));

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_restart_keeps_the_known_clients_and_addresses()
    {
        await RunAsync(memory =>
        {
            Assert.False(Note(memory, LoginOf("alice")).IsKnown);
            memory.Note("bob@example.org", AddressFacts.Delivered);
        });

        await RunAsync(memory =>
        {
            Assert.True(Note(memory, LoginOf("alice").Failed(OutcomeCodes.InternalError, "")).IsKnown);
            Assert.True(memory.HasLoggedIn("Alice@example.org", Home));
            Assert.False(memory.HasLoggedIn("alice@example.org", IPEndPoint.Parse("192.0.2.2:50000")));
            Assert.True(memory.Has("bob@example.org", AddressFacts.Delivered));
            Assert.False(memory.Has("bob@example.org", AddressFacts.Closed));
            Assert.False(memory.HasLoggedIn("bob@example.org"));
        });
        Assert.Empty(_log.Entries);
    }

    [Fact]
    public async Task A_crash_loses_only_the_last_seconds()
    {
        await using var crashed = new SuccessFile(Folder, "proxy/1", _log, _time);
        crashed.Start();
        Note(crashed.Memory, LoginOf("alice"));
        await _time.PassDelayAsync(TimeSpan.FromSeconds(10));
        await Eventually.TrueAsync(() => System.IO.Directory.Exists(Folder) && System.IO.Directory.GetFiles(Folder, "*.bin").Length == 1);

        await RunAsync(memory => Assert.True(memory.HasLoggedIn("alice@example.org")));
    }

    [Fact]
    public async Task The_file_is_private_and_has_no_name_and_no_address()
    {
        await RunAsync(memory => Note(memory, LoginOf("alice")));

        var content = await File.ReadAllBytesAsync(Saved, TestContext.Current.CancellationToken);
        Assert.DoesNotContain("alice", Encoding.Latin1.GetString(content), StringComparison.Ordinal);
        Assert.Equal(-1, content.AsSpan().IndexOf(Home.Address.GetAddressBytes()));
        Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(Saved) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));
    }

    [Fact]
    public async Task A_user_leaves_the_file_thirty_days_after_the_last_success_and_does_not_come_back()
    {
        await using var file = new SuccessFile(Folder, "proxy/1", _log, _time);
        Note(file.Memory, LoginOf("erased"));
        for (var day = 1; day <= 130; day++)
        {
            _time.Advance(TimeSpan.FromDays(1));
            Note(file.Memory, LoginOf("alice"));
            file.Save();
            await RunAsync(memory => Assert.Equal((true, day < 30), (memory.HasLoggedIn("alice@example.org"), memory.HasLoggedIn("erased@example.org"))));
        }
    }

    [Fact]
    public async Task A_file_that_is_cut_or_changed_anywhere_is_left_out_with_a_warning()
    {
        await RunAsync(memory => Note(memory, LoginOf("alice")));
        var good = await File.ReadAllBytesAsync(Saved, TestContext.Current.CancellationToken);
        for (var at = 0; at < good.Length; at++)
        {
            byte[][] damaged = [good[..at], [.. good[..at], (byte)~good[at], .. good[(at + 1)..]]];
            foreach (var content in damaged)
            {
                await File.WriteAllBytesAsync(Saved, content, TestContext.Current.CancellationToken);
                await RunAsync(memory => Assert.False(memory.HasLoggedIn("alice@example.org")));
            }
        }

        Assert.Equal(2 * good.Length, _log.At(LogLevel.Warning).Count);
    }

    [Fact]
    public async Task A_folder_that_cannot_be_written_stops_nothing()
    {
        await File.WriteAllTextAsync(Folder, "a file in the way", TestContext.Current.CancellationToken);

        await RunAsync(memory => Note(memory, LoginOf("alice")));

        Assert.Contains("cannot write", Assert.Single(_log.At(LogLevel.Warning)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_flood_of_addresses_keeps_the_newest_and_pushes_no_client_out()
    {
        var memory = new SuccessMemory(seed: 1);
        Note(memory, LoginOf("alice"));
        const int Flood = 2 * SuccessTable.Size;
        for (var number = 0; number < Flood; number++)
        {
            memory.Note($"{number}@example.org", AddressFacts.Listed);
        }

        bool Has(int number) => memory.Has($"{number}@example.org", AddressFacts.Listed);
        Assert.All(Enumerable.Range(Flood - 1_000, 1_000), number => Assert.True(Has(number)));
        Assert.DoesNotContain(Enumerable.Range(Flood, 1_000), Has);
        Assert.True(memory.HasLoggedIn("alice@example.org", Home));
    }

    [Theory, InlineData(4, false), InlineData(32, true)]
    public void A_table_grows_as_far_as_it_may_and_is_restored_whole(int mebibytes, bool keepsAll)
    {
        var random = new Random(1);
        ulong[] keys = [.. Enumerable.Range(0, 1_000_000).Select(_ => (ulong)random.NextInt64() << 1 | (uint)random.Next(2))];
        var (table, restored) = (new SuccessTable(mebibytes), new SuccessTable(mebibytes));
        Array.ForEach(keys, key => table.Set(key, 1));

        foreach (var (position, entry) in table.Recent(days: 1))
        {
            restored.Restore(position, entry);
        }

        Assert.Equal(keepsAll, Array.TrueForAll(keys, key => table.Get(key) == 1));
        Assert.DoesNotContain(keys, key => table.Get(key) != restored.Get(key));
    }

    private static Attempt Note(SuccessMemory memory, Attempt attempt)
    {
        memory.Note(ref attempt);
        return attempt;
    }

    private static Attempt LoginOf(string name) => new(AttemptKind.Login, "imaps", Home) { Name = name, User = $"{name}@example.org" };

    private async Task RunAsync(Action<SuccessMemory> use)
    {
        await using var file = new SuccessFile(Folder, "proxy/1", _log, _time);
        use(file.Memory);
    }
}
