using MailProxy.Store.Engine.Database;
using MailProxy.Store.Engine.Repeats;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Store.Tests.Engine;

public sealed class AwaitedRepeatsTests
{
    private static readonly byte[] Unknown = RecentDeliveryKeys.OfDelivery("nobody@example.org", new byte[32]);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_delivery_reads_its_own_entry_only_if_some_entries_cannot_be_read(bool isDamaged)
    {
        using var folder = new TempDirectory();
        using (var database = RocksDatabase.Open(folder.Path))
        using (var batch = new StoreBatch())
        {
            for (var number = 0; number < 1_000; number++)
            {
                var digest = System.Security.Cryptography.SHA256.HashData(BitConverter.GetBytes(number));
                batch.Put(StoreTable.Taken, RecentDeliveryKeys.OfDelivery("alice@example.org", digest), RecentDeliveryKeys.Value(new(digest, 1)));
            }

            database.Write(batch, durable: true);
        }

        // Opening the database writes its log into a table file.
        RocksDatabase.Open(folder.Path).Dispose();
        if (isDamaged)
        {
            using var table = File.OpenHandle(Assert.Single(Directory.GetFiles(folder.Path, "*.sst")), FileMode.Open, FileAccess.Write);
            RandomAccess.Write(table, new byte[100], 20_000);
        }

        using var opened = RocksDatabase.Open(folder.Path);
        var awaited = new AwaitedRepeats(opened);
        Assert.Equal(isDamaged, Enumerable.Range(0, 20).Select(_ => awaited.MayContain(Unknown)).ToList()[^1]);
    }
}
