using MailProxy.Directory.Pipeline.Chain;
using MailProxy.Directory.Tests.Providers.Sql;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MailProxy.Directory.Tests.Pipeline.Chain;

/// <summary>The first provider has Jean, who is also the catch-all. A later one has Bob and Jean-Pierre.</summary>
public sealed class ChainAddressTests : IDisposable
{
    private readonly TempDirectory _folder = new();

    public ChainAddressTests()
    {
        WriteUsers("first.json", """{ "name": "jean", "password": "{PLAIN}x", "aliases": ["@example.org", "info"] }""");
        WriteUsers("later.json", """{ "name": "bob", "password": "{PLAIN}x" }, { "name": "jean-pierre", "password": "{PLAIN}x" }""");
        SqliteFile.Create(_folder.File("users.db"));
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("file", "file", "bob", "bob")]
    [InlineData("file", "file", "bob+shop", "bob")]
    [InlineData("file", "file", "jean-pierre", "jean-pierre")]
    [InlineData("file", "file", "jean-shop", "jean")]
    [InlineData("file", "file", "nobody", "jean")]
    [InlineData("file", "store", "bob", "bob")]
    [InlineData("file", "store", "jean-pierre", "jean-pierre")]
    [InlineData("file", "store", "jean+shop", "jean")]
    [InlineData("file", "store", "info", "jean")]
    [InlineData("sqlite", "store", "bob", "bob")]
    [InlineData("sqlite", "store", "jean+shop", "jean")]
    [InlineData("sqlite", "file", "nobody", "jean")]
    public async Task An_earlier_provider_does_not_take_the_mail_of_a_later_ones_user(string first, string later, string address, string user)
    {
        await using var directory = UserDirectoryFactory.Create(Chain(first, later), NullLoggerFactory.Instance, TimeProvider.System);
        await directory.StartAsync(CancellationToken.None);
        var found = await directory.LookUpAsync($"{address}@example.org", CancellationToken.None);
        Assert.Equal($"{user}@example.org", Assert.Single(found.Users).Name);
    }

    [Fact]
    public async Task A_catch_all_waits_while_a_later_provider_cannot_answer()
    {
        File.Delete(_folder.File("later.json"));
        await using var directory = UserDirectoryFactory.Create(Chain("file", "file"), NullLoggerFactory.Instance, TimeProvider.System);
        await directory.StartAsync(CancellationToken.None);
        Assert.Equal(LookupOutcome.TemporarilyUnavailable, (await directory.LookUpAsync("bob@example.org", CancellationToken.None)).Outcome);
    }

    [Fact]
    public void A_catch_all_that_the_stores_hide_is_an_error()
    {
        Assert.Contains("@example.org cannot work", Assert.Single(Chain("file", "store").Validate("Directory")), StringComparison.Ordinal);
        Assert.Empty(Chain("file", "file").Validate("Directory"));
    }

    private void WriteUsers(string file, string users) =>
        File.WriteAllText(_folder.File(file), $$"""{ "domains": ["example.org"], "users": [{{users}}] }""");

    private DirectoryOptions Chain(string first, string later)
    {
        var one = new ChainLinkOptions { Provider = first, File = new() { Path = _folder.File("first.json") } };
        one.Sql.Path = _folder.File("users.db");
        one.Sql.AddressQuery = "SELECT 'jean@example.org' AS name WHERE @user IN ('jean@example.org', '@example.org')";
        var other = new ChainLinkOptions { Provider = later, File = new() { Path = _folder.File("later.json") } };
        other.Store.Domains = ["example.org"];
        one.Sql.UserQuery = "SELECT 'jean@example.org' AS name, '{PLAIN}x' AS password WHERE @user = 'jean@example.org'";
        one.Sql.DomainQuery = "SELECT @domain = 'example.org'";
        return new() { Provider = "chain", RecipientDelimiter = "+-", Chain = [one, other] };
    }
}
