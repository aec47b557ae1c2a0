using MailProxy.Directory.Providers.Sql;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.Sql;

/// <summary>Prepared statements with and without a pooler.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class PostgresPoolerTests(PostgresFixture fixture) : IClassFixture<PostgresFixture>
{
    private const string Counting = "SELECT name, password, (SELECT count(*) FROM pg_prepared_statements) AS prepared FROM mailproxy.users WHERE name = @user";

    [Fact]
    public async Task Queries_work_behind_a_pooler()
    {
        await using var pooler = await PgBouncer.StartAsync(fixture.Server);
        await using var directory = SqlRig.PostgreSql(pooler.Reader);
        await directory.StartAsync(CancellationToken.None);
        Assert.Null(directory.Unreadiness);
        for (var round = 0; round < 10; round++)
        {
            Task<AuthenticationResult>[] logins = [.. Enumerable.Range(0, 20).Select(_ => directory.LogInAsync("alice@example.org", "secret"))];
            var found =
                await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => directory.LookUpAsync("bob@example.org", CancellationToken.None).AsTask()));
            Assert.All(await Task.WhenAll(logins),
                result => Assert.True(result.Outcome == AuthenticationOutcome.Authenticated, $"{result.Outcome}: {result.Detail}"));
            Assert.All(found, result => Assert.True(result.Outcome == LookupOutcome.Found, $"{result.Outcome}: {result.Detail}"));
        }
    }

    [Fact]
    public async Task Queries_are_prepared_on_the_servers_own_connections_only()
    {
        await using var pooler = await PgBouncer.StartAsync(fixture.Server);
        await using var behind = SqlRig.PostgreSql(pooler.Reader, options => options.UserQuery = Counting);
        await using var direct = SqlRig.PostgreSql(fixture.Server.Reader, options => options.UserQuery = Counting);
        await using var never = SqlRig.PostgreSql(fixture.Server.Reader, options => (options.UserQuery, options.Prepare) = (Counting, false));

        Assert.Equal("0", await PreparedAsync(behind));
        Assert.Equal("1", await PreparedAsync(direct));
        Assert.Equal("0", await PreparedAsync(never));
    }

    private static async Task<string> PreparedAsync(SqlUserDirectory directory) =>
        (await directory.LogInAsync("alice@example.org", "secret")).User!.Attributes["prepared"];
}
