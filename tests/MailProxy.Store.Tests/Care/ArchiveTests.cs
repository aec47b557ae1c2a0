using System.Security.Cryptography;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Archive;
using MailProxy.Store.Engine.Database;
using MailProxy.Store.Engine.Transfer;
using MailProxy.Store.Tests.Engine;
using MailProxy.Testing;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Care;

public sealed class ArchiveTests
{
    private static readonly DateTimeOffset Start = new(2026, 3, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly FakeTimeProvider _time = new(Start);

    [Theory]
    [InlineData(EngineKind.Heap)]
    [InlineData(EngineKind.Hashed)]
    [InlineData(EngineKind.Database, Traits = [Tier.Name, Tier.Servers])]
    public async Task What_users_delete_stays_in_the_archive_until_it_is_too_old(EngineKind engine)
    {
        await using var store = await OpenAsync(
            options => (options.Engine, options.Archive) = (engine, new() { Target = ArchiveTarget.Store, Keep = TimeSpan.FromHours(2) }), _time);
        await FillAsync(store);
        await store.ReopenAsync();

        Assert.Equal(["one", "x", "two"], await SearchAsync(store, Alice));
        Assert.Equal(["two"], await SearchAsync(store, Alice, since: Start.AddHours(1)));
        Assert.Equal(["one", "x"], await SearchAsync(store, "Alice@example.org", until: Start.AddHours(1)));
        Assert.Empty(await SearchAsync(store, "alice@example.or"));

        await ExpireAsync(store, hours: 1);
        Assert.Equal(["two"], await SearchAsync(store, Alice));
        Assert.Empty(await SearchAsync(store, Bob));
        await ExpireAsync(store, hours: 1);
        Assert.Equal((0, 1), (store.Rows(StoreTable.Archive), store.StoredLinks()));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task Messages_wait_for_the_bucket_and_reach_it_once()
    {
        Assert.SkipUnless(MinioServer.IsInstalled, "minio is not installed");
        await using var minio = new MinioServer();
        await using var store = await OpenAsync(
            options => options.Archive = new()
            {
                Target = ArchiveTarget.S3,
                Url = minio.Url,
                Bucket = "archive",
                CredentialsFile = minio.CredentialsFile,
                Keep = TimeSpan.FromHours(2),
            },
            _time);
        await FillAsync(store);
        await store.Engine.Archivist!.RunAsync();
        Assert.Equal("The archive is behind; the store's log says why.", store.Engine.Examine()?.Text);
        Assert.Equal(["one", "x", "two"], await SearchAsync(store, Alice));

        // The copy simulates a crash after the uploads but before the store has recorded them.
        await using var crashed = store.Crashed();
        crashed.Options.Archive = store.Options.Archive;
        await minio.StartAsync();
        await ExpireAsync(store, hours: 0);
        await crashed.ReopenAsync();
        await ExpireAsync(crashed, hours: 0);
        await crashed.CloseAsync();

        Assert.Equal((4, 1, null), (minio.Objects, store.StoredLinks(), store.Engine.Examine()?.Text));
        Assert.Equal(["one", "x", "two"], await SearchAsync(store, Alice));
        await ExpireAsync(store, hours: 1);
        Assert.Equal(1, minio.Objects);
    }

    [Theory]
    [InlineData("http://s3.example.org", "b", "Store:Archive:Url")]
    [InlineData("https://s3.example.org", "", "Store:Archive: s3 needs Bucket")]
    public void A_bucket_needs_tls_and_a_name(string url, string bucket, string problem) => Assert.StartsWith(
        problem,
        Assert.Single(new StoreOptions
        {
            Data = "x",
            Archive = new() { Target = ArchiveTarget.S3, Url = url, Bucket = bucket, CredentialsFile = "f" }
        }.Validate("Store")),
        StringComparison.Ordinal);

    // Alice gets three messages, one of which is sent twice. Then she deletes all her messages. Bob keeps one message.
    private async Task FillAsync(TestStore store)
    {
        await store.DeliverAsync("one", Alice, Bob);
        await store.DeliverOnceAsync(SHA256.HashData("x"u8), "a.1", Alice);
        await store.AwaitRepeatAsync("a.1", Alice);
        await store.DeliverOnceAsync(SHA256.HashData("x"u8), "a.2", Alice);
        _time.Advance(TimeSpan.FromHours(1));
        await using var inbox = await store.MailboxAsync(Alice);
        await store.AppendAsync(inbox, "two");
        await inbox.CopyAsync([1], "INBOX", Stop);
        await inbox.ExpungeAsync(Uids(inbox), Stop);
    }

    private async Task ExpireAsync(TestStore store, int hours)
    {
        _time.Advance(TimeSpan.FromHours(hours));
        await store.Engine.Archivist!.RunAsync();
        await store.Engine.DrainGarbageAsync();
    }

    private static async Task<List<string>> SearchAsync(TestStore store, string user, DateTimeOffset since = default, DateTimeOffset? until = null) =>
        await new MailDesk(store.Engine, ownsEngine: false).ReadAsync(new(MailRequestKind.ReadArchive, user, since, until ?? DateTimeOffset.MaxValue), Stop)
            .Select(item => new StreamReader(item.Content!).ReadToEnd()).ToListAsync(Stop);
}
