using System.Text;
using MailProxy.Directory.Editing;
using MailProxy.Directory.Tests.Providers.File;
using MailProxy.Testing;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Editing;

public sealed class FileLockTests : IDisposable
{
    private readonly FakeTimeProvider _time = new();
    private readonly TempFolder _folder = new();

    private string Path => _folder.File("users.json");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Replacing_a_file_leaves_no_other_files()
    {
        using (var turn = await TakeAsync())
        {
            Assert.Null(turn.Read());
            turn.Replace("one"u8.ToArray());
        }

        using (var turn = await TakeAsync())
        {
            Assert.Equal("one", Encoding.UTF8.GetString(turn.Read()!));
        }

        Assert.Equal("one", await System.IO.File.ReadAllTextAsync(Path, TestContext.Current.CancellationToken));
        Assert.Equal([Path], System.IO.Directory.GetFiles(_folder.Path));
    }

    [Fact]
    public async Task Simultaneous_changes_of_a_file_wait_for_each_other()
    {
        var first = await TakeAsync();
        var second = TakeAsync();
        Assert.False(second.IsCompleted);
        first.Replace("one"u8.ToArray());
        first.Dispose();
        while (!second.IsCompleted)
        {
            _time.Advance(TimeSpan.FromMilliseconds(50));
            await Task.Yield();
        }

        using var turn = await second;
        Assert.Equal("one", Encoding.UTF8.GetString(turn.Read()!));
    }

    [Fact]
    public async Task A_file_left_by_an_interrupted_command_is_reported()
    {
        await System.IO.File.WriteAllTextAsync(Path + ".new", "", TestContext.Current.CancellationToken);
        var turn = TakeAsync();
        while (!turn.IsCompleted)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            await Task.Yield();
        }

        var refused = await Assert.ThrowsAsync<IOException>(() => turn);
        Assert.Contains($"{Path}.new exists", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task Mode_owner_and_symbolic_link_are_preserved()
    {
        if (!OperatingSystem.IsLinux())
        {
            Assert.Skip("files have no such owners here");
            return;
        }

        await System.IO.File.WriteAllTextAsync(Path, "old", TestContext.Current.CancellationToken);
        var owner = new FileOwner(12, 34);
        Assert.SkipUnless(owner.TryOwn(Path), "only root may give files away");
        const UnixFileMode mode = UnixFileMode.UserRead | UnixFileMode.GroupRead | UnixFileMode.GroupWrite;
        System.IO.File.SetUnixFileMode(Path, mode);
        System.IO.File.CreateSymbolicLink(_folder.File("link.json"), "users.json");
        using (var turn = await FileLock.TakeAsync(_folder.File("link.json"), _time, TestContext.Current.CancellationToken))
        {
            turn.Replace("new"u8.ToArray());
        }

        Assert.Equal("new", await System.IO.File.ReadAllTextAsync(Path, TestContext.Current.CancellationToken));
        Assert.Equal((owner, mode), (FileOwner.Of(Path), System.IO.File.GetUnixFileMode(Path)));
        Assert.NotNull(System.IO.File.ResolveLinkTarget(_folder.File("link.json"), returnFinalTarget: false));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task A_new_file_is_readable_by_its_owner_and_the_folders_group()
    {
        if (!OperatingSystem.IsLinux())
        {
            Assert.Skip("files have no such owners here");
            return;
        }

        Assert.SkipUnless(new FileOwner(0, 34).TryOwn(_folder.Path), "only root may give files away");
        using (var turn = await TakeAsync())
        {
            turn.Replace("new"u8.ToArray());
        }

        Assert.Equal(34u, FileOwner.Of(Path)?.Group);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead, System.IO.File.GetUnixFileMode(Path));
    }

    private Task<FileLock> TakeAsync() => FileLock.TakeAsync(Path, _time, TestContext.Current.CancellationToken);
}
