using MailProxy.MoveApi;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Copies;
using MailProxy.Store.Engine.Identity;
using MailProxy.Store.Pairs;
using MailProxy.Store.Tests.Engine;
using MailProxy.Store.Tests.Pairs;
using MailProxy.Store.Tests.Repair;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Care;

public sealed class IdentityTests
{
    private const string Name = "store-1";

    private static readonly StoreIdentity Own = new("own", Name, IdentityStanding.Recorded, ["former"]);

    [Theory]
    [InlineData(IdentityStanding.New, Name, null, true)]
    [InlineData(IdentityStanding.New, Name, "other", false)]
    [InlineData(IdentityStanding.Recorded, Name, "own", true)]
    [InlineData(IdentityStanding.Recorded, Name, "former", true)]
    [InlineData(IdentityStanding.Recorded, Name, "other", false)]
    [InlineData(IdentityStanding.Chosen, Name, "other", true)]
    [InlineData(IdentityStanding.Recorded, "store-2", null, true)]
    [InlineData(IdentityStanding.Recorded, "store-2", "former", false)]
    [InlineData(IdentityStanding.Chosen, "store-2", "other", false)]
    public void A_folder_serves_if_Consul_knows_no_other_or_an_operator_means_it(IdentityStanding standing, string name, string? recorded, bool serves) =>
        Assert.Equal(serves ? name : null, (Own with { Standing = standing }).ServeAs(name, recorded)?.Store);

    [Fact]
    public void A_copy_under_a_new_name_cannot_pass_for_its_original() => Assert.Null(Own.ServeAs("store-2", null)!.ServeAs(Name, Own.Id));

    [Fact]
    public void Of_two_folders_that_were_adopted_in_turn_only_the_last_serves()
    {
        var second = StoreIdentity.New(Name).ChosenFor(Name).ServeAs(Name, Own.Id)! with { Standing = IdentityStanding.Recorded };
        var first = Own.ChosenFor(Name).ServeAs(Name, second.Id)! with { Standing = IdentityStanding.Recorded };

        Assert.Null(second.ServeAs(Name, first.Id));
        Assert.All(new[] { "former", Own.Id, second.Id }, recorded => Assert.NotNull(first.ServeAs(Name, recorded)));
    }

    [Theory]
    [InlineData(EngineKind.Heap, EngineKind.Maildir)]
    [InlineData(EngineKind.Hashed, EngineKind.Database, Traits = [Tier.Name, Tier.Servers])]
    public async Task The_identity_goes_with_the_mail_to_another_engine(EngineKind from, EngineKind to)
    {
        await using var store = await OpenAsync(options => options.Engine = from);
        await new FolderIdentity(store.Engine).WriteAsync(Own, Stop);
        await store.CloseAsync();
        store.Options.Database = to == EngineKind.Database ? await SharedPostgres.NewAsync() : new();

        await new StoreConversion(store.Options, new SizeAnalyzer(), new(), NullLogger.Instance, TimeProvider.System).RunAsync(to, Stop);

        await store.ReopenAsync();
        Assert.Equal((to, Own.Id), (store.Engine.Kind, new FolderIdentity(store.Engine).Read()?.Id));
    }

    [Theory]
    [InlineData(EngineKind.Heap)]
    [InlineData(EngineKind.Hashed)]
    public async Task The_identity_outlasts_the_loss_of_the_database(EngineKind engine)
    {
        await using var store = await OpenAsync(options => options.Engine = engine);
        await new FolderIdentity(store.Engine).WriteAsync(Own, Stop);
        await store.DeliverAllAsync("one");
        await store.CloseAsync();
        Directory.Delete(Path.Combine(store.Data, "db"), recursive: true);

        await Faults.RepairAsync(store);

        Assert.Equal(Own.Id, new FolderIdentity(store.Engine).Read()?.Id);
    }

    [Fact]
    public async Task A_standby_gets_the_identity_when_it_catches_up()
    {
        var book = new MemoryPairBook.Pages();
        await using var first = new PairNode(PairRole.First, EngineKind.Heap, book);
        await using var second = new PairNode(PairRole.Second, EngineKind.Hashed, book);
        await new FolderIdentity((await first.Start().StoreAsync()).Engine).WriteAsync(Own, Stop);
        second.Start();
        await Eventually.TrueAsync(() => book.Record?.Standby is not null);

        await first.StopAsync();

        Assert.Equal(Own.Id, new FolderIdentity((await second.StoreAsync()).Engine).Read()?.Id);
    }

    [Theory]
    [InlineData(Name, true, "backed-up")]
    [InlineData(Name, false, null)]
    [InlineData("store-2", true, null)]
    public async Task Only_a_whole_backup_of_this_store_gives_its_identity(string origin, bool isWhole, string? id)
    {
        await using var store = await OpenAsync();
        var folder = new FolderIdentity(store.Engine);

        Assert.Equal(id is not null, await folder.InheritAsync(Name, new(origin, "backed-up", isWhole), Stop));

        Assert.Equal(id, folder.Read()?.ServeAs(Name, "recorded")?.Id);
    }

    [Fact]
    public async Task A_backup_of_an_earlier_version_lets_an_empty_folder_serve_but_not_a_foreign_one()
    {
        await using var store = await OpenAsync();
        var folder = new FolderIdentity(store.Engine);
        Assert.True(await folder.InheritAsync(Name, null, Stop));
        Assert.NotNull(folder.Read()!.ServeAs(Name, "recorded"));

        Assert.False(await folder.InheritAsync("store-2", null, Stop));
        Assert.Null(folder.Read()!.ServeAs("store-2", "recorded"));
    }

    [Fact]
    public async Task A_backup_names_its_origin()
    {
        await using var store = await OpenAsync();
        await new FolderIdentity(store.Engine).WriteAsync(Own, Stop);
        await store.DeliverAllAsync("one");

        var items = await MailTar.ReadAsync(new MemoryStream((await Faults.BackUpAsync(store)).File), null, 1_000, Stop).ToListAsync(Stop);

        Assert.Equal([new(Name, Own.Id, IsWhole: true)], items.OfType<MailboxItem>().Select(mailbox => mailbox.Origin).Distinct());
    }
}
