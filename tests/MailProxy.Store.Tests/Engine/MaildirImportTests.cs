using System.IO.Compression;
using System.Text;
using MailProxy.MoveApi;
using MailProxy.Store.Engine.Maildir;
using MailProxy.Store.Engine.Transfer;
using MailProxy.Testing;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Engine;

/// <summary>Maildirs in the other forms that Dovecot writes.</summary>
public sealed class MaildirImportTests : IDisposable
{
    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Folders_in_folders_become_mailboxes()
    {
        Array.ForEach(["cur/1", "Sent/cur/2", "Work/2020/new/3", "W&APw-rzburg/v1.2/cur/4"], name => Write(name, Encoding.ASCII.GetBytes(name)));
        Directory.CreateSymbolicLink(_folder.File("Work/loop"), _folder.File("Work"));
        await using var store = await OpenAsync();

        Assert.Equal(4, (await ImportAsync(store)).Messages);

        await using var mailbox = await store.MailboxAsync(Alice, "Würzburg/v1.2");
        Assert.Equal("W&APw-rzburg/v1.2/cur/4", await ContentAsync(mailbox, 1));
    }

    [Theory]
    [InlineData("V\t2\n\nv1\\2e2\ta\\5cb\n\\7eold\n")]
    [InlineData("v1\\2e2.a\\5cb\n\\7eold\n")]
    public void Names_and_subscriptions_lose_the_escapes_of_listescape(string subscriptions)
    {
        Array.ForEach([".v1\\2e2.a\\5cb/cur/1", ".\\7eold/cur/2", "cur/3"], name => Write(name, "text"u8.ToArray()));
        Write("subscriptions", Encoding.ASCII.GetBytes(subscriptions));
        var items = MaildirReader.Read(_folder.Path, Alice).ToList();

        Assert.Equal(["v1.2/a\\b", "~old"], items.OfType<SubscriptionsItem>().Single().Names);
        Assert.Equal(["INBOX", "v1.2/a\\b", "~old"], items.OfType<MailboxItem>().Select(item => item.Name).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_file_in_gzip_is_unpacked()
    {
        using var packed = new MemoryStream();
        await using (var gzip = new GZipStream(packed, CompressionMode.Compress))
        {
            await gzip.WriteAsync("Subject: packed\n\ntext\n"u8.ToArray(), Stop);
        }

        Write("cur/1.host,S=22:2,S", packed.ToArray());
        await using var store = await OpenAsync();
        await ImportAsync(store);

        await using var inbox = await store.MailboxAsync(Alice);
        Assert.Equal("Subject: packed\r\n\r\ntext\r\n", await ContentAsync(inbox, 1));
    }

    [Theory]
    [InlineData("28B52FFD0458", "compressed with zstd")]
    [InlineData("FD377A585A000004", "compressed with xz")]
    [InlineData("425A6839314159265359", "compressed with bzip2")]
    [InlineData("446F7665636F742D4C5A340D2A9BC5", "compressed with lz4")]
    [InlineData("43525950544544030702", "encrypted")]
    [InlineData("1F8BFFFFFFFFFFFFFFFFFFFF", "cannot be unpacked")]
    public async Task A_file_that_cannot_be_read_is_named(string start, string reason)
    {
        Write("cur/1.host", Convert.FromHexString(start));
        await using var store = await OpenAsync();

        Assert.Matches($"cur/1.host (is )?{reason}", Assert.Single((await ImportAsync(store)).Damaged).Problem);
    }

    [Fact]
    public async Task A_mailbox_that_cannot_keep_its_uids_is_counted()
    {
        Write("cur/1.host", "old"u8.ToArray());
        Write("dovecot-uidlist", "3 V1234567 N6\n5 :1.host\n"u8.ToArray());
        await using var store = await OpenAsync();
        await store.DeliverAsync("first", Alice);

        Assert.Equal((1, 0), ((await ImportAsync(store)).Renumbered, (await ImportAsync(store)).Renumbered));
    }

    private void Write(string name, byte[] content)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_folder.File(name))!);
        File.WriteAllBytes(_folder.File(name), content);
    }

    private async Task<TransferCounts> ImportAsync(TestStore store)
    {
        var counts = new TransferCounts();
        await using var desk = new MailDesk(store.Engine, ownsEngine: false);
        await desk.ImportAsync(MaildirReader.Read(_folder.Path, Alice).ToAsyncEnumerable(), counts, Stop);
        return counts;
    }
}
