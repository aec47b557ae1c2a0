using MailProxy.Directory.Providers.Sql;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.Sql;

[Trait(Tier.Name, Tier.Servers)]
public sealed class MySqlTests(MariaDbServer server) : IClassFixture<MariaDbServer>
{
    private static readonly string Users = SqlSchema.Migration(SqlDialect.MySql) + SqlSchema.Migration(SqlDialect.MySql) + SqlRig.Users("", "TRUE")
        + SqliteFile.MayActAs;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_default_schema_and_queries_work_and_names_cannot_inject_sql(bool prepare)
    {
        var options = await server.CreateAsync(Users);
        options.Prepare = prepare;
        await using var directory = await MariaDbServer.OpenAsync(options);
        Assert.Null(directory.Unreadiness);
        await SqlContract.HoldsAsync(directory);
        await SqlInjection.MeansNothingAsync(directory);
        Assert.Equal(AuthenticationOutcome.NoSuchUser, await directory.OutcomeAsync("älice@example.org", "secret"));
    }

    [Fact]
    public async Task The_members_of_a_group_are_asked_together()
    {
        var options = await server.CreateAsync(SqlSchema.Migration(SqlDialect.MySql) + SqlGroups.Tables(""));
        await SqlGroups.AreAskedTogetherAsync(server.Port, "", (port, query) =>
        {
            (options.ConnectionString, options.AddressQuery) = ($"{options.ConnectionString};Port={port}", query);
            return MariaDbServer.OpenAsync(options);
        });
    }

    [Theory]
    [InlineData("Required")]
    [InlineData("Disabled")]
    public async Task A_connection_that_stalls_is_replaced(string mode)
    {
        var direct = await server.CreateAsync(Users);
        await Stalls.AreSurvivedAsync(server.Port, port => SqlUserDirectory.MySql(
            new() { ConnectionString = $"{direct.ConnectionString};Port={port};SSL Mode={mode}", PasswordFile = direct.PasswordFile, Connections = 1 },
            NullLogger<SqlUserDirectory>.Instance, TimeProvider.System));
    }

    [Fact]
    public async Task Columns_of_all_usual_types_are_understood()
    {
        var options = await server.CreateAsync(Users + """
            CREATE TABLE kinds (
              six INET6, nets JSON, octets VARBINARY(40), services SET('imap', 'pop3'), off BIT(1), onn BIT(1), tiny TINYINT(1), plus INT UNSIGNED,
              answer ENUM('n', 'y'), store CHAR(36), never DATETIME);
            INSERT INTO kinds VALUES ('::ffff:192.0.2.7', '["::1", "192.0.2.0\\/24"]', '192.0.2.0/24', 'imap,pop3', 0, 1, 0, 0, 'n', 'store-1', '0000-00-00')
            """);
        await SqlColumns.MeanTheSameAsync(
            change =>
            {
                change(options);
                return MariaDbServer.OpenAsync(options);
            },
            "FROM kinds",
            [
                "six AS allow_nets", "nets AS allow_nets", "octets AS allow_nets", "services AS protocols", "off AS disabled", "plus AS disabled",
                "answer AS disabled", "never",
            ],
            ["onn AS disabled", "JSON_ARRAY('10.0.0.0/8') AS allow_nets"],
            ["off", "tiny", "plus", "answer"],
            ["BINARY @user AS name, BINARY '{PLAIN}secret' AS password, BINARY store AS home", "@user AS name, '{PLAIN}secret' AS password, store AS home"]);
    }

    [Fact]
    public async Task Logins_fail_temporarily_while_the_server_is_away_and_the_next_host_is_tried()
    {
        var options = await server.CreateAsync(Users);
        options.ConnectionString = options.ConnectionString.Replace("Host=", "Host=127.0.0.9,", StringComparison.Ordinal);
        await using var directory = await MariaDbServer.OpenAsync(options);
        Assert.Equal(AuthenticationOutcome.Authenticated, await directory.OutcomeAsync("alice@example.org", "secret"));
        Assert.StartsWith("MySQL at 127.0.0.9:", directory.Notice, StringComparison.Ordinal);
        await server.KillAsync();
        var away = await directory.OutcomeAsync("alice@example.org", "secret");
        await server.LaunchAsync();
        Assert.Equal(AuthenticationOutcome.TemporarilyUnavailable, away);
        Assert.Equal(AuthenticationOutcome.Authenticated, await directory.OutcomeAsync("alice@example.org", "secret"));
    }

    [Fact]
    public async Task No_login_fails_after_the_server_has_closed_idle_connections()
    {
        await using var directory = await MariaDbServer.OpenAsync(await server.CreateAsync(Users));
        for (var round = 0; round < 2; round++)
        {
            var results = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => directory.LogInAsync("alice@example.org", "secret")));
            Assert.All(results, result => Assert.True(result.Outcome == AuthenticationOutcome.Authenticated, result.Detail));
            await server.CloseConnectionsAsync();
        }
    }

    [Fact]
    public async Task A_wrong_password_and_a_wrong_schema_are_named_without_secrets()
    {
        var options = await server.CreateAsync(Users, "mailcow");
        await using (var directory = await MariaDbServer.OpenAsync(options))
        {
            Assert.Contains("UserQuery does not fit the tables; check the setting Schema", directory.Unreadiness, StringComparison.Ordinal);
        }

        await System.IO.File.WriteAllTextAsync(options.PasswordFile, "hunter2", TestContext.Current.CancellationToken);
        await using var refused = await MariaDbServer.OpenAsync(options);
        Assert.Equal($"MySQL at 127.0.0.1:{server.Port}: refuses the user or the password (error 1045)", refused.Unreadiness);
    }

    [Theory]
    [InlineData("host=db dbname=mail user=mailproxy password=hunter2", "not separated by semicolons")]
    [InlineData("Host=db;hunter2=x", "unknown option")]
    [InlineData("Host=db;Database=mail;Port=hunter2", "wrong form")]
    [InlineData("Host=db;Password=hunter2", "names no Database")]
    public void A_wrong_connection_string_is_explained_without_its_values(string text, string expected)
    {
        var error = Assert.Single(new SqlDirectoryOptions { ConnectionString = text }.Validate("Sql", SqlDialect.MySql));
        Assert.Contains(expected, error, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", error, StringComparison.Ordinal);
    }
}
