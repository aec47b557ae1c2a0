using MailProxy.MoveApi;
using MailProxy.Store.Engine.Transfer;
using MailProxy.Testing;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Care;

public sealed class BackupSummaryTests : IDisposable
{
    private static readonly BackupOrigin Own = new("store-1", "own", IsWhole: true);

    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("store-1", "own", true, null)]
    [InlineData("store-1", "own", false, "is of all users")]
    [InlineData("store-1", "other", true, "is of another data folder of store-1")]
    [InlineData("store-2", "other", true, "is of store-1")]
    public async Task A_backup_gives_way_only_to_one_of_the_same_folder(string store, string id, bool isWhole, string? reason) =>
        Assert.Equal(reason, (await WriteAsync(Own, 3)).ReasonToKeep(await WriteAsync(new(store, id, isWhole), 3), hasFirstUser: true));

    [Theory]
    [InlineData(4, 2, false)]
    [InlineData(5, 2, true)]
    [InlineData(1, 0, true)]
    [InlineData(0, 9, false)]
    public async Task A_backup_with_more_than_twice_the_mail_is_kept(int earlier, int newer, bool isKept) =>
        Assert.Equal(isKept ? "is much larger" : null, (await WriteAsync(Own, earlier)).ReasonToKeep(await WriteAsync(Own, newer), hasFirstUser: true));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_backup_without_an_origin_is_known_by_its_user(bool hasFirstUser) =>
        Assert.Equal(hasFirstUser, (await WriteAsync(null, 3)).ReasonToKeep(await WriteAsync(Own, 3), hasFirstUser) is null);

    [Fact]
    public async Task A_cut_or_garbled_backup_is_judged_by_what_can_be_read()
    {
        var (small, random, path) = (await WriteAsync(Own, 0), new Random(1), _folder.File("backup.tar"));
        await WriteAsync(Own, 60);
        var whole = await File.ReadAllBytesAsync(path, Stop);
        for (var round = 0; round < 100; round++)
        {
            var damaged = whole[..random.Next(whole.Length / 2, whole.Length + 1)];
            random.NextBytes(damaged.AsSpan(random.Next(2_000), 20));
            await File.WriteAllBytesAsync(path, damaged, Stop);
            Assert.Equal("is much larger", (await BackupSummary.ReadAsync(path, Stop)).ReasonToKeep(small, hasFirstUser: true));
        }
    }

    // The empty mailboxes make the lengths of the files alike.
    private async Task<BackupSummary> WriteAsync(BackupOrigin? origin, int messages)
    {
        MailItem[] items =
        [
            .. Enumerable.Range(1, 8).Select(number => new MailboxItem(Alice, $"Box{number}", SpecialUse.None, 1, 100) { Origin = origin }),
            .. Enumerable.Range(1, messages).Select(uid => new MessageItem((uint)uid, default, [], default) { Content = new MemoryStream(new byte[10]) }),
        ];
        await using (var file = File.Create(_folder.File("backup.tar")))
        {
            await MailTar.WriteAsync(items.ToAsyncEnumerable(), file, new(), Stop);
        }

        return await BackupSummary.ReadAsync(_folder.File("backup.tar"), Stop);
    }
}
