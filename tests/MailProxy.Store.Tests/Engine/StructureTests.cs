using System.Buffers.Binary;
using System.Text;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Database;
using MailProxy.Store.Engine.Disk;
using MailProxy.Store.Mime;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Engine;

public sealed class StructureTests() : EngineTests(EngineKind.Hashed)
{
    private const string Mail = "Subject: s\r\nFrom: =?koi8-r?B?8NLJ18XU?= <a@b>\r\n\r\nx\r\n";

    [Theory]
    [InlineData("(\"text\" \"plain\" NIL NIL NIL \"7bit\" 3 1 NIL NIL NIL NIL)")]
    [InlineData("words")]
    public void A_structure_record_has_a_version_that_clients_do_not_see(string bodyStructure)
    {
        var record = StructureRow.Write(new("(e)"u8.ToArray(), "(b)"u8.ToArray(), Encoding.ASCII.GetBytes(bodyStructure)));
        Assert.False(StructureRow.IsOld(record));
        var read = StructureRow.Read(record);
        Assert.Equal(["(e)", "(b)", bodyStructure], new[] { read.Envelope, read.Body, read.BodyStructure }.Select(Encoding.ASCII.GetString));
    }

    [Fact]
    public async Task The_structure_from_an_older_version_is_read_again_also_for_copies()
    {
        await using var store = await TestStore.OpenAsync(analyzer: new MimeKitMessageAnalyzer());
        await store.DeliverAsync(Mail, Alice);
        string right;
        await using (var inbox = await store.MailboxAsync(Alice))
        {
            right = await ReadAsync(inbox, 1);
        }

        await store.CloseAsync();
        Write(store, Old("(wrong)", "(wrong)", "(wrong)"));
        Assert.Equal("(wrong)(wrong)(wrong)", Show(StructureRow.Read(Row(store, 0)!)));
        await store.ReopenAsync();
        await using (var inbox = await store.MailboxAsync(Alice))
        {
            await inbox.CopyAsync([1], "INBOX", Stop);
            Assert.Equal(right, await ReadAsync(inbox, 1));
            Assert.Equal(right, await ReadAsync(inbox, 2));
        }

        // After the first read, the structure on disk is correct, and the message is not read again.
        await store.CloseAsync();
        Assert.All([0UL, 1UL], link => Assert.Equal(right, Show(StructureRow.Read(Row(store, link)!))));
        Assert.False(StructureRow.IsOld(Row(store, 0)!));
    }

    private static async Task<string> ReadAsync(IMailbox mailbox, uint uid) => Show((await mailbox.ReadStructureAsync(uid, Stop))!);

    private static string Show(MessageStructure structure) =>
        Encoding.ASCII.GetString(structure.Envelope) + Encoding.ASCII.GetString(structure.Body) + Encoding.ASCII.GetString(structure.BodyStructure);

    // The row format of older versions, which had no version number.
    private static byte[] Old(string envelope, string body, string bodyStructure)
    {
        byte[] value = [.. new byte[8], .. Encoding.ASCII.GetBytes(envelope + body + bodyStructure)];
        BinaryPrimitives.WriteInt32LittleEndian(value, envelope.Length);
        BinaryPrimitives.WriteInt32LittleEndian(value.AsSpan(4), body.Length);
        return value;
    }

    private static void Write(TestStore store, byte[] value)
    {
        using var database = RocksDatabase.Open(new StoreFolders(store.Data).Database);
        using var batch = new StoreBatch();
        batch.Put(StoreTable.Structures, StoreKeys.Number(0), value);
        database.Write(batch, durable: true);
    }

    private static byte[]? Row(TestStore store, ulong link)
    {
        using var database = RocksDatabase.Open(new StoreFolders(store.Data).Database);
        return database.Get(StoreTable.Structures, StoreKeys.Number(link));
    }
}
