using System.Text.Json;
using MailProxy.Operations.Audit;
using MailProxy.Proxy.History;

namespace MailProxy.Operations.Tests;

public sealed class AuditTrailTests : IDisposable
{
    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Lines_outlive_a_crash_in_the_middle_of_a_line()
    {
        await Open().AddAsync("ann", null, "user lock a\nb", "done");
        await File.AppendAllTextAsync(_folder.File("state", "audit"), "{\"time\":\"20", TestContext.Current.CancellationToken);
        await Open().AddAsync("bob", null, "user unlock a", "done");
        var lines = await Open().ReadAsync(10);
        Assert.Equal(["user lock a b", "Damaged", "user unlock a"], lines.Select(line => line.Gap?.Cause.ToString() ?? line.Command));
        Assert.Equal((lines[0].Time, lines[2].Time), (lines[1].Gap!.From, lines[1].Gap!.Until));
        Assert.Equal("bob", await ShownAsync(Open(), limit: 1));
        Assert.Equal("ann Damaged bob", await ShownAsync(Open(), limit: 2));
    }

    [Fact]
    public async Task Lines_that_a_restart_has_cost_are_one_gap_for_good()
    {
        // Like a full disk, a folder in the file's place refuses lines, and still takes empty files.
        System.IO.Directory.CreateDirectory(_folder.File("state", "audit"));
        foreach (var name in new[] { "ann", "bob" })
        {
            using var refused = Open();
            await refused.AddAsync(name, null, "user lock a", "done");
        }

        System.IO.Directory.Delete(_folder.File("state", "audit"));
        using (var trail = Open())
        {
            await trail.AddAsync("eve", null, "user lock a", "done");
            Assert.Equal("Interrupted eve", await ShownAsync(trail));
        }

        Assert.Equal("Interrupted eve", await ShownAsync(Open()));
    }

    [Fact]
    public async Task Lines_beyond_those_that_wait_for_the_disk_are_counted_in_a_gap()
    {
        System.IO.Directory.CreateDirectory(_folder.File("state", "audit"));
        using var trail = Open();
        await Task.WhenAll(Enumerable.Range(0, AuditTrail.Most + 3).Select(_ => trail.AddAsync("ann", null, "user lock a", "done")));
        System.IO.Directory.Delete(_folder.File("state", "audit"));
        trail.Save();
        Assert.True((await Open().ReadAsync(1))[^1].Gap is { Cause: GapCause.Dropped, Count: 3 });
    }

    [Fact]
    public async Task What_came_before_the_start_is_a_gap_without_a_readable_file()
    {
        using var forgetful = new AuditTrail("proxy-1", TimeProvider.System);
        Assert.Equal("NotKept", await ShownAsync(forgetful));

        await Open().AddAsync("ann", null, "user lock a", "done");
        using var locked = new FileStream(_folder.File("state", "audit"), FileMode.Open, FileAccess.Read, FileShare.None);
        Assert.Equal("Unreadable", await ShownAsync(Open()));
    }

    [Fact]
    public void Only_the_line_of_a_gap_has_a_new_field()
    {
        var gap = AuditLine.Of(new(GapCause.Damaged, null, DateTimeOffset.UnixEpoch), "proxy-1", DateTimeOffset.UnixEpoch);
        Assert.Equal(gap, JsonSerializer.Deserialize<AuditLine>(JsonSerializer.Serialize(gap, OperationJson.Line), OperationJson.Line));
        Assert.Equal(
            ["time", "node", "operator", "client", "command", "result"],
            JsonSerializer.SerializeToElement(gap with { Gap = null }, OperationJson.Line).EnumerateObject().Select(field => field.Name));
    }

    [Fact]
    public async Task Lines_that_the_disk_has_refused_are_reported_and_saved_later()
    {
        await File.WriteAllTextAsync(_folder.File("state"), "a file in the folder's place", TestContext.Current.CancellationToken);
        var trail = Open();
        await trail.AddAsync("ann", null, "user lock a", "done");
        Assert.Contains("Admin:AuditFile", trail.Notice, StringComparison.Ordinal);

        File.Delete(_folder.File("state"));
        trail.Save();
        Assert.Null(trail.Notice);
        Assert.Single(await Open().ReadAsync(10));
    }

    [Fact]
    public async Task A_full_file_is_kept_and_the_last_two_are_shown()
    {
        var trail = new AuditTrail("proxy-1", TimeProvider.System, new(_folder.File("state", "audit"), largestFile: 1));
        foreach (var name in new[] { "ann", "bob", "eve", "joe" })
        {
            await trail.AddAsync(name, null, "user lock a", "done");
        }

        Assert.Contains("ann", await File.ReadAllTextAsync(_folder.File("state", "audit.1"), TestContext.Current.CancellationToken), StringComparison.Ordinal);
        Assert.Equal(4, System.IO.Directory.GetFiles(_folder.File("state")).Length);
        Assert.Equal("NotSearched eve joe", await ShownAsync(Open()));
    }

    private static async Task<string> ShownAsync(AuditTrail trail, int limit = 10) =>
        string.Join(' ', (await trail.ReadAsync(limit)).Select(line => line.Gap?.Cause.ToString() ?? line.Operator));

    private AuditTrail Open() => new("proxy-1", TimeProvider.System, new(_folder.File("state", "audit")));
}
