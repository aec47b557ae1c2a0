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
        var file = await WriteAsync("../a/b@example.org");

        Assert.Equal(file, Assert.Single(Aside.List()));
        Assert.Equal([Own, Own], Directory.GetFiles(Aside.Folder).Select(File.GetUnixFileMode));
        Assert.Equal(Own | UnixFileMode.UserExecute, File.GetUnixFileMode(Aside.Folder));
    }

    [Fact]
    public async Task Below_the_floor_nothing_is_written()
    {
        _floor = long.MaxValue;
        await Assert.ThrowsAsync<IOException>(() => WriteAsync());
        Assert.Empty(Directory.GetFiles(Aside.Folder));
    }

    [Fact]
    public async Task A_file_to_which_an_older_version_gave_an_end_has_none_and_counts_as_deleted_mail()
    {
        var description = Path.ChangeExtension((await WriteAsync()).Path, ".json");
        const string Older = """{"user":"a","store":"b","time":"2000-01-01T00:00:00Z","ends":"2000-01-31T00:00:00Z"}""";
        await File.WriteAllTextAsync(description, Older, Stop);

        Assert.True(Assert.Single(Aside.List()) is { Ends: null, Cause: SetAsideCauses.Deleted, IsDoubtful: false });
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("{}")]
    public async Task A_file_that_has_lost_its_description_is_listed_as_doubtful(string? text)
    {
        var description = Path.ChangeExtension((await WriteAsync()).Path, ".json");
        File.Delete(description);
        if (text is not null)
        {
            await File.WriteAllTextAsync(description, text, Stop);
        }

        Assert.True(Assert.Single(Aside.List()) is { User: Alice, IsDoubtful: true });
    }

    [Fact]
    public async Task A_store_restores_a_file_like_a_backup()
    {
        await using var store = await OpenAsync();
        await Faults.RestoreAsync(store, await File.ReadAllBytesAsync((await WriteAsync()).Path, Stop));
        Assert.Equal("a", await Faults.TokensAsync(store));
    }

    private async Task<SetAsideFile> WriteAsync(string user = Alice)
    {
        using var content = new MemoryStream(Encoding.ASCII.GetBytes(Faults.Mail("a")));
        MailItem[] items =
        [
            new MailboxItem(user, "INBOX", SpecialUse.None, 7, 2),
            new MessageItem(1, MessageFlags.Seen, [], _time.GetUtcNow()) { Content = content },
        ];
        return (await Aside.WriteAsync(user, "store-1", SetAsideCauses.Deleted, items.ToAsyncEnumerable(), Stop))!;
    }
}
