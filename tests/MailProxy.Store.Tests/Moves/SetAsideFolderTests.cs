using System.Runtime.Versioning;
using System.Text;
using System.Threading.Channels;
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

    [Theory]
    [InlineData("ä@example.org", true)]
    [InlineData("ö@example.org", false)]
    public async Task An_unfinished_file_is_removed_by_the_next_one_of_the_same_user_and_its_writer_fails(string next, bool isRemoved)
    {
        var items = Channel.CreateUnbounded<MailItem>();
        var stalled = Aside.WriteAsync("ä@example.org", "old", SetAsideCauses.Unverified, items.Reader.ReadAllAsync(Stop), Stop);
        var draft = Assert.Single(Directory.GetFiles(Aside.Folder));

        var written = await WriteAsync(next);

        Assert.Equal(!isRemoved, File.Exists(draft));
        using var content = new MemoryStream(Encoding.ASCII.GetBytes(Faults.Mail("b")));
        await items.Writer.WriteAsync(new MailboxItem("ä@example.org", "INBOX", SpecialUse.None, 7, 2), Stop);
        await items.Writer.WriteAsync(new MessageItem(1, MessageFlags.Seen, [], _time.GetUtcNow()) { Content = content }, Stop);
        items.Writer.Complete();
        Assert.Equal(isRemoved, await Record.ExceptionAsync(() => stalled) is IOException);
        Assert.Equal(isRemoved ? 1 : 2, Aside.List().Count);
        Assert.Contains(written, Aside.List());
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
