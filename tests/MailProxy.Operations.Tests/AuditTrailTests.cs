using MailProxy.Operations.Audit;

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
        Assert.Equal(["ann user lock a b", "bob user unlock a"], (await Open().ReadAsync(10)).Select(line => $"{line.Operator} {line.Command}"));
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
        Assert.Equal(["eve", "joe"], (await Open().ReadAsync(10)).Select(line => line.Operator));
    }

    private AuditTrail Open() => new("proxy-1", TimeProvider.System, new(_folder.File("state", "audit")));
}
