using MailProxy.Directory.Providers.Sql;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.Sql;

public sealed class SqlUserListTests : IDisposable
{
    private const string OwnUserQuery = "SELECT name, password FROM users WHERE name = @user";
    private const int Users = 2_500;

    private readonly TempDirectory _folder = new();

    public SqlUserListTests() => SqliteFile.Execute(Database, SqlSchema.Migration(SqlDialect.Sqlite) + $"""
        WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < {Users}) INSERT INTO users (name) SELECT 'u' || i || '@example.org' FROM n;
        """);

    private string Database => _folder.File("users.db");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("", "")]
    [InlineData(OwnUserQuery, "SELECT name FROM users WHERE name > @after ORDER BY name LIMIT 70")]
    public async Task Every_page_is_read(string userQuery, string listQuery)
    {
        var listing = await ListAsync(userQuery, listQuery);

        Assert.Equal(Enumerable.Range(1, Users).Select(number => $"u{number}@example.org").Order(), listing.Names!.Order());
    }

    [Theory]
    [InlineData("", "ListQuery is not")]
    [InlineData("SELECT name FROM users WHERE name > @after ORDER BY name", "more than 1000 rows")]
    [InlineData("SELECT name FROM users WHERE name >= @after ORDER BY name LIMIT 900", "a page again")]
    [InlineData("SELECT home FROM users WHERE name > @after LIMIT 10", "no column name")]
    [InlineData("SELECT name FROM nothing WHERE name > @after", "nothing")]
    public async Task A_list_that_may_lack_users_is_none(string listQuery, string problem)
    {
        var listing = await ListAsync(OwnUserQuery, listQuery);

        Assert.Null(listing.Names);
        Assert.Contains(problem, listing.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public void A_query_without_pages_is_refused()
    {
        var options = new SqlDirectoryOptions { Path = Database, ListQuery = "SELECT name FROM users" };

        Assert.StartsWith("Sql:ListQuery: does not use @after", Assert.Single(options.Validate("Sql", SqlDialect.Sqlite)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("sqlite", Users)]
    [InlineData("static", null)]
    public async Task A_chain_has_a_list_only_if_each_provider_has_one(string second, int? count)
    {
        var options = new DirectoryOptions
        {
            Provider = "chain",
            Chain =
            [
                new() { Provider = "sqlite", Sql = new() { Path = Database }, Domains = ["example.net"] },
                new() { Provider = second, Sql = new() { Path = Database }, Static = new() { Password = "{PLAIN}x" } },
            ],
        };
        await using var chain = UserDirectoryFactory.Create(options, Microsoft.Extensions.Logging.Abstractions.NullLoggerFactory.Instance, TimeProvider.System);
        await chain.StartAsync(TestContext.Current.CancellationToken);

        Assert.Equal(count, (await chain.ListUsersAsync(TestContext.Current.CancellationToken)).Names?.Count());
    }

    private async Task<UserListing> ListAsync(string userQuery, string listQuery)
    {
        await using var directory = SqlRig.Sqlite(Database, options => (options.UserQuery, options.ListQuery) = (userQuery, listQuery));
        await directory.StartAsync(TestContext.Current.CancellationToken);
        var listing = await directory.ListUsersAsync(TestContext.Current.CancellationToken);
        Assert.Null(directory.Unreadiness);
        return listing;
    }
}
