using System.Runtime.Versioning;
using System.Text;
using MailProxy.MoveApi;
using MailProxy.Store.Tests.Repair;
using MailProxy.Testing;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Moves;

public sealed class SetAsideFolderTests : IDisposable
{
    private readonly TempDirectory _temp = new();
    private readonly FakeTimeProvider _time = new();
    private long _floor;

    private SetAsideFolder Aside => new(_temp.File("aside"), _floor, _time);

    public void Dispose() => _temp.Dispose();

    [Fact]
    [UnsupportedOSPlatform("windows")]
    public async Task Files_stay_in_the_folder_and_only_their_owner_can_read_them()
    {
        const UnixFileMode Own = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        var file = await WriteAsync(ends: false, "../a/b@example.org");

        Assert.Equal(file, Assert.Single(Aside.List()));
        Assert.Equal([Own, Own], Directory.GetFiles(Aside.Folder).Select(File.GetUnixFileMode));
        Assert.Equal(Own | UnixFileMode.UserExecute, File.GetUnixFileMode(Aside.Folder));
    }

    [Fact]
    public async Task Below_the_floor_nothing_is_written()
    {
        _floor = long.MaxValue;
        await Assert.ThrowsAsync<IOException>(() => WriteAsync(ends: false));
        Assert.Empty(Directory.GetFiles(Aside.Folder));
    }

    [Fact]
    public async Task Only_what_the_user_has_deleted_ends_and_only_after_30_days()
    {
        var ending = await WriteAsync(ends: true);
        var staying = await WriteAsync(ends: false);
        _time.Advance(TimeSpan.FromDays(30) - TimeSpan.FromSeconds(1));
        Assert.Empty(Aside.DeleteEnded());
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal([ending], Aside.DeleteEnded());
        Assert.Equal([staying], Aside.List());
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("{}")]
    public async Task A_file_that_has_lost_its_description_is_listed_and_never_ends(string? text)
    {
        var description = Path.ChangeExtension((await WriteAsync(ends: true)).Path, ".json");
        File.Delete(description);
        if (text is not null)
        {
            await File.WriteAllTextAsync(description, text, Stop);
        }

        _time.Advance(TimeSpan.FromDays(400));
        Assert.Empty(Aside.DeleteEnded());
        Assert.Equal(Alice, Assert.Single(Aside.List()).User);
    }

    [Fact]
    public async Task A_store_restores_a_file_like_a_backup()
    {
        await using var store = await OpenAsync();
        await Faults.RestoreAsync(store, await File.ReadAllBytesAsync((await WriteAsync(ends: true)).Path, Stop));
        Assert.Equal("a", await Faults.TokensAsync(store));
    }

    private async Task<SetAsideFile> WriteAsync(bool ends, string user = Alice)
    {
        using var content = new MemoryStream(Encoding.ASCII.GetBytes(Faults.Mail("a")));
        MailItem[] items =
        [
            new MailboxItem(user, "INBOX", SpecialUse.None, 7, 2),
            new MessageItem(1, MessageFlags.Seen, [], _time.GetUtcNow()) { Content = content },
        ];
        return (await Aside.WriteAsync(user, "store-1", ends, items.ToAsyncEnumerable(), Stop))!;
    }
}
