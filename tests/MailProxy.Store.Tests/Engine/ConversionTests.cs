using System.Formats.Tar;
using System.IO.Compression;
using MailProxy.MoveApi;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Copies;
using MailProxy.Store.Engine.Database;
using MailProxy.Store.Engine.Transfer;
using MailProxy.Store.Tests.Moves;
using MailProxy.Store.Tests.Sieve;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Engine;

/// <summary>
/// Stored/layout-3.tar.gz is the data folder of a crashed store that was built from commit fc41ab5c. It also contains that version's listing of the mail.
/// </summary>
public sealed class ConversionTests
{
    [Theory]
    [InlineData(EngineKind.Heap)]
    [InlineData(EngineKind.Database, Traits = [Tier.Name, Tier.Servers])]
    [InlineData(EngineKind.Maildir)]
    public async Task A_stored_folder_opens_whole_in_each_engine_and_back(EngineKind engine)
    {
        (var stored, var expected) = await UnpackAsync();
        await using var store = stored;
        store.Options.Database = engine == EngineKind.Database ? await SharedPostgres.NewAsync() : new();
        foreach (var next in new[] { engine, EngineKind.Hashed })
        {
            var counts = new TransferCounts();
            var conversion = Conversion(store, counts);
            Assert.True(await conversion.RunAsync(next, Stop));
            Assert.False(await conversion.RunAsync(next, Stop));
            await store.ReopenAsync();
            Assert.Equal(next, store.Engine.Kind);
            Assert.Equal(expected, await DumpAsync(store));
            Assert.Equal(StoreFaultKind.UserMoved, Assert.Throws<StoreFaultException>(() => store.Engine.MustServe(Carol)).Kind);
            Assert.Equal((23, 23, 23), (counts.Messages, counts.Checked, store.StoredLinks()));

            // Messages that shared their content still share it. The 13 blobs are 11 small messages, and one message of two blobs.
            Assert.Equal(next is EngineKind.Heap or EngineKind.Database ? 13 : 0, store.Rows(StoreTable.Blobs));
            await store.CloseAsync();
            Directory.Delete(conversion.Before, recursive: true);
        }
    }

    [Fact]
    public async Task Sieve_scripts_run_after_a_conversion()
    {
        await using var store = await OpenAsync();
        await store.SetScriptAsync("fileinto 'Junk';");
        await store.CloseAsync();
        var conversion = Conversion(store, new());

        Assert.True(await conversion.RunAsync(EngineKind.Hashed, Stop));
        Directory.Delete(conversion.Before, recursive: true);
        await store.ReopenAsync();
        await store.FilterAsync();

        Assert.Equal("Junk", await store.PlacesAsync());
    }

    [Fact]
    public async Task A_stored_folder_keeps_its_engine_and_its_layout()
    {
        (var stored, var expected) = await UnpackAsync();
        await using var store = stored;
        store.Options.Engine = EngineKind.Heap;
        await store.ReopenAsync();
        Assert.Equal(EngineKind.Hashed, store.Engine.Kind);
        Assert.Equal(expected, await DumpAsync(store));
        Assert.Equal([3, 0, 0, 0], store.Engine.Parts.Database.Get(StoreTable.Default, StoreKeys.Layout));
    }

    [Fact]
    public async Task New_mail_gets_new_numbers_after_a_conversion_and_the_old_folder_can_be_used()
    {
        (var stored, var expected) = await UnpackAsync();
        await using var store = stored;
        var conversion = Conversion(store, new());
        await conversion.RunAsync(EngineKind.Heap, Stop);
        await store.ReopenAsync();
        await store.DeliverAsync("new", "dave@example.org");
        Assert.Equal(expected, await DumpAsync(store));
        await store.CloseAsync();

        Assert.Contains("Remove it", (await Assert.ThrowsAsync<StoreUnusableException>(() => conversion.RunAsync(EngineKind.Hashed, Stop))).Message,
            StringComparison.Ordinal);
        await using var before = await OpenAsync(options => options.Data = conversion.Before);
        Assert.Equal(expected, await DumpAsync(before));
    }

    [Fact]
    public async Task A_conversion_that_has_stopped_changes_nothing_and_can_be_continued()
    {
        (var stored, var expected) = await UnpackAsync();
        await using var store = stored;
        await store.ReopenAsync();
        await store.Engine.DrainGarbageAsync();
        await Assert.ThrowsAsync<StoreBusyException>(() => Conversion(store, new()).RunAsync(EngineKind.Heap, Stop));
        await store.CloseAsync();

        var file = store.MessageFiles().Order(StringComparer.Ordinal).Last();
        File.Move(file, file + ".away");
        await Assert.ThrowsAsync<StoreUnusableException>(() => Conversion(store, new()).RunAsync(EngineKind.Heap, Stop));
        File.Move(file + ".away", file);
        Assert.False(Directory.Exists(Path.Combine(store.Data, "converting")));

        // After the failed conversion, the store still works.
        await store.ReopenAsync();
        Assert.Equal(expected, await DumpAsync(store));
        await store.DeliverAsync("between", Alice);
        expected = await DumpAsync(store);
        await store.CloseAsync();

        // A file in the way makes the second attempt fail while it swaps the folders.
        var conversion = Conversion(store, new());
        Directory.CreateDirectory(conversion.Before);
        await File.WriteAllTextAsync(Path.Combine(conversion.Before, "messages"), "", Stop);
        await Assert.ThrowsAsync<StoreUnusableException>(() => conversion.RunAsync(EngineKind.Heap, Stop));
        Assert.Contains("interrupted", (await Assert.ThrowsAsync<StoreUnusableException>(store.ReopenAsync)).Message, StringComparison.Ordinal);
        File.Delete(Path.Combine(conversion.Before, "messages"));

        Assert.True(await conversion.RunAsync(EngineKind.Heap, Stop));
        await store.ReopenAsync();
        Assert.Equal((EngineKind.Heap, expected), (store.Engine.Kind, await DumpAsync(store)));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task The_tables_of_another_store_are_not_overwritten()
    {
        await using var other = await OpenAsync(options => options.Engine = EngineKind.Database);
        await other.DeliverAsync("mine", Alice);
        await other.CloseAsync();
        await using var store = (await UnpackAsync()).Store;
        store.Options.Database = other.Options.Database;

        var refusal = await Assert.ThrowsAsync<StoreUnusableException>(() => Conversion(store, new()).RunAsync(EngineKind.Database, Stop));

        Assert.Contains("another store", refusal.Message, StringComparison.Ordinal);
        await other.ReopenAsync();
        await using var inbox = await other.MailboxAsync(Alice);
        Assert.Equal("mine", await ContentAsync(inbox, 1));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task A_mistyped_schema_does_not_become_an_empty_store()
    {
        await using var store = await OpenAsync(options => options.Engine = EngineKind.Database);
        await store.DeliverAsync("mine", Alice);
        (var right, store.Options.Database) = (store.Options.Database, await SharedPostgres.NewAsync());

        await Assert.ThrowsAsync<StoreUnusableException>(store.ReopenAsync);
        Assert.Contains("has no store", (await Assert.ThrowsAsync<StoreUnusableException>(store.ReopenAsync)).Message, StringComparison.Ordinal);

        store.Options.Database = right;
        await store.ReopenAsync();
        Assert.Equal(1, store.StoredLinks());
    }

    private static StoreConversion Conversion(TestStore store, TransferCounts counts) =>
        new(store.Options, new SizeAnalyzer(), counts, NullLogger.Instance, TimeProvider.System);

    private static async Task<string> DumpAsync(TestStore store) => await MailDump.OfAsync(store, Alice) + await MailDump.OfAsync(store, Bob);

    private static async Task<(TestStore Store, string Expected)> UnpackAsync()
    {
        var store = await OpenAsync();
        await store.CloseAsync();
        var unpacked = store.Data + "-unpacked";
        Directory.CreateDirectory(unpacked);
        await using (var tar =
            new GZipStream(File.OpenRead(Path.Combine(AppContext.BaseDirectory, "Engine/Stored/layout-3.tar.gz")), CompressionMode.Decompress))
        {
            await TarFile.ExtractToDirectoryAsync(tar, unpacked, overwriteFiles: false, Stop);
        }

        var expected = await File.ReadAllTextAsync(Path.Combine(unpacked, "expected.txt"), Stop);
        Directory.Delete(store.Data, recursive: true);
        Directory.Move(Path.Combine(unpacked, "data"), store.Data);
        Directory.Delete(unpacked, recursive: true);
        return (store, expected);
    }
}
