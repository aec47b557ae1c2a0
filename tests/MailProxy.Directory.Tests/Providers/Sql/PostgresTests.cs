using CsCheck;
using MailProxy.Directory.Providers.Sql;
using MailProxy.Directory.Tests.Providers.File;
using MailProxy.Testing;
using Npgsql;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.Sql;

/// <summary>Tests with a server that works.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class PostgresTests(PostgresFixture fixture) : IClassFixture<PostgresFixture>
{
    private const string Verdict = "SELECT name, home, password = '{PLAIN}' || @password AS verdict, disabled FROM mailproxy.users WHERE name = @user";

    private PostgresServer Server => fixture.Server;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_default_schema_and_queries_work(bool prepare)
    {
        await Server.ExecuteAsync(SqlSchema.Migration(SqlDialect.PostgreSql));
        await using var directory = await StartAsync(options => options.Prepare = prepare);
        await SqlContract.HoldsAsync(directory);

        // Run again, because prepared statements exist only on the connection that prepared them.
        await SqlContract.HoldsAsync(directory);
    }

    [Fact]
    public async Task The_members_of_a_group_are_asked_together()
    {
        await using var server = await PostgresDirectory.StartAsync();
        await server.ExecuteAsync(SqlGroups.Tables("mailproxy."));
        await SqlGroups.AreAskedTogetherAsync(server.Port, "mailproxy.", async (port, query) =>
        {
            var directory = SqlRig.PostgreSql(
                $"{server.Reader};Port={port}", options => (options.AddressQuery, options.Timeout) = (query, TimeSpan.FromSeconds(30)));
            await directory.StartAsync(CancellationToken.None);
            return directory;
        });
    }

    [Fact]
    public async Task Columns_of_all_usual_types_are_understood()
    {
        await Server.ExecuteAsync("CREATE DOMAIN net AS inet; CREATE TYPE answer AS ENUM ('n', 'y')");
        await SqlColumns.MeanTheSameAsync(
            StartAsync, "",
            [
                "'192.0.2.0/24'::inet AS allow_nets", "'192.0.2.99/24'::inet AS allow_nets", "'192.0.2.7'::inet AS allow_nets", "'192.0.2.0/24'::net AS allow_nets",
                "'{::1,NULL,192.0.2.0/24}'::inet[] AS allow_nets", "'{192.0.2.0/24}'::net[] AS allow_nets", "'{192.0.2.0/24}'::cidr[] AS allow_nets",
                "'{::1,192.0.2.0/24}'::inet[]::text AS allow_nets", "'::ffff:192.0.2.0/120'::inet AS allow_nets",
                "jsonb_build_array('::1', '192.0.2.0/24') AS allow_nets", "json_build_array('pop3', 'imap') AS protocols", "'{imap}'::char(9)[] AS protocols",
                "'n'::answer AS disabled", "'n'::\"char\" AS disabled", "B'0' AS disabled",
            ],
            [
                "'192.0.2.8/29'::inet AS allow_nets", "'2001:db8::/32'::inet AS allow_nets", "'{}'::inet[] AS allow_nets", "'[]'::jsonb AS protocols",
                "jsonb_build_array('pop3') AS protocols", "jsonb_build_object('imap', false) AS protocols", "'y'::answer AS disabled", "1::real AS disabled",
            ],
            ["0::smallint", "'n'::answer"],
            [
                "@user::char(40) AS name, '{PLAIN}secret'::char(40) AS password, 'store-1'::char(40) AS home",
                "convert_to(@user, 'UTF8') AS name, '{PLAIN}secret'::bytea AS password, 'store-1'::bytea AS home",
            ]);
    }

    // A checksum of the users, which changes whenever a row is added, changed or deleted.
    private const string Everything = "SELECT md5(string_agg(u::text, ',' ORDER BY name)) FROM mailproxy.users u WHERE name LIKE '%@example.org'";

    [Fact]
    public async Task Names_and_passwords_cannot_inject_sql()
    {
        await using var directory = await StartAsync();
        await using var judging = await StartAsync(options => options.UserQuery = Verdict);
        var before = await Server.ExecuteAsync(Everything);
        await SqlInjection.MeansNothingAsync(directory);
        await SqlInjection.MeansNothingAsync(judging);
        Assert.IsType<string>(before);
        Assert.Equal(before, await Server.ExecuteAsync(Everything));
    }

    [Fact]
    public async Task Names_of_every_printable_character_are_found()
    {
        await using var directory = await StartAsync(options => options.UserQuery = "SELECT @user AS name, '{PLAIN}' || @local AS password");
        foreach (var c in Enumerable.Range(0x21, 0x7e - 0x20).Append(0xe4).Append(0x20ac).Select(code => (char)code))
        {
            var local = $"a{c}b";
            var result = await directory.LogInAsync($"{local}@example.org", local.ToLowerInvariant());
            Assert.True(result.Outcome == AuthenticationOutcome.Authenticated, $"{local}: {result.Outcome} {result.Detail}");
            Assert.Equal($"{local.ToLowerInvariant()}@example.org", result.User!.Name);
        }
    }

    [Fact]
    public async Task The_query_can_check_the_password()
    {
        await using var directory = await StartAsync(options => options.UserQuery = Verdict);
        Assert.Equal(AuthenticationOutcome.Authenticated, await directory.OutcomeAsync("alice@example.org", "secret"));
        Assert.Equal(AuthenticationOutcome.WrongPassword, await directory.OutcomeAsync("alice@example.org", "wrong"));
        Assert.Equal(AuthenticationOutcome.WrongPassword, await directory.OutcomeAsync("app@example.org", "phone"));
        Assert.Equal(AuthenticationOutcome.NoSuchUser, await directory.OutcomeAsync("nobody@example.org", "secret"));
        Assert.Equal(AuthenticationOutcome.Disabled, await directory.OutcomeAsync("disabled@example.org", "secret"));
        Assert.Equal(AuthenticationOutcome.WrongPassword, await directory.OutcomeAsync("disabled@example.org", "wrong"));
    }

    [Fact]
    public async Task A_query_sees_protocol_and_client_and_its_columns_become_attributes()
    {
        await using var directory = await StartAsync(options => options.UserQuery =
            "SELECT name, password, @protocol AS seen, @client::inet << '192.0.2.0/24' AS near, 3.5 AS \"Number\", ARRAY['a','b'] AS list, NULL AS absent, "
            + "'@user' AS text /* @nobody */ FROM mailproxy.users WHERE name = @local || '@' || @domain -- @comment");
        var alice = await directory.LogInAsync("alice@example.org", "secret", "pop3");
        Assert.Equal(AuthenticationOutcome.Authenticated, alice.Outcome);
        Assert.Equal(
            ["list=a,b", "near=true", "number=3.5", "seen=pop3", "text=@user"],
            alice.User!.Attributes.Select(attribute => $"{attribute.Key}={attribute.Value}").Order());
    }

    [Theory]
    [InlineData("SELECT password FROM mailproxy.users WHERE name = @user", "UserQuery returns no column name")]
    [InlineData("SELECT name FROM mailproxy.users WHERE name = @user", "UserQuery returns neither a column password nor a column verdict")]
    [InlineData("SELECT name, true AS verdict FROM mailproxy.users WHERE name = @user", "does not use @password")]
    [InlineData("SELECT name, password, @password AS x FROM mailproxy.users WHERE name = @user", "returns no column verdict")]
    [InlineData("SELECT nome FROM mailproxy.users WHERE name = @user", "a column is missing (SQLSTATE 42703")]
    [InlineData(
        "SELECT name, password FROM mailproxy.people WHERE name = @user", "has config/sql/postgresql.sql been applied to this database? (SQLSTATE 42P01")]
    [InlineData("SELECT name, password FROM pg_authid, mailproxy.users WHERE name = @user", "the role may not read this; GRANT it (SQLSTATE 42501")]
    [InlineData("SELEKT name WHERE name = @user", "a syntax error (SQLSTATE 42601")]
    public async Task An_unsuitable_query_makes_the_directory_unready(string query, string detail)
    {
        await using var directory = SqlRig.PostgreSql(Server.Reader, options => options.UserQuery = query);
        await directory.StartAsync(CancellationToken.None);
        Assert.Contains(detail, directory.Unreadiness, StringComparison.Ordinal);
        var result = await directory.LogInAsync("alice@example.org", "secret");
        Assert.Equal(AuthenticationOutcome.TemporarilyUnavailable, result.Outcome);
        Assert.Contains(detail, result.Detail, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", result.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("SELECT @user AS name, '\\xff'::bytea AS password", "column password is of type Byte[]; it has to be text")]
    [InlineData("SELECT @local AS name, '{PLAIN}x' AS password", "column name is not a name of the form user@domain")]
    [InlineData("SELECT NULL AS name, '{PLAIN}x' AS password WHERE @user = @user", "column name is NULL")]
    [InlineData("SELECT @user AS name, '{PLAIN}x' AS password, 'perhaps' AS disabled", "column disabled is neither true nor false")]
    [InlineData("SELECT @user AS name, (@password)::int = 1 AS verdict WHERE @password IS NOT NULL", "(SQLSTATE 22P02)")]
    public async Task An_invalid_row_is_a_temporary_fault(string query, string detail)
    {
        await using var directory = SqlRig.PostgreSql(Server.Reader, options => options.UserQuery = query);
        await directory.StartAsync(CancellationToken.None);
        var result = await directory.LogInAsync("alice@example.org", "secret");
        Assert.Equal(AuthenticationOutcome.TemporarilyUnavailable, result.Outcome);
        Assert.Contains(detail, result.Detail, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", result.Detail, StringComparison.Ordinal);
        Assert.Null(directory.Unreadiness);
    }

    [Theory]
    [InlineData("Password=reader secret", "Password=not the secret", "refuses the role's password")]
    [InlineData("Database=postgres", "Database=nowhere", "has no such database")]
    public async Task A_refused_connection_reports_the_reason_without_secrets(string right, string wrong, string detail)
    {
        await using var directory = SqlRig.PostgreSql(Server.Reader.Replace(right, wrong, StringComparison.Ordinal));
        await directory.StartAsync(CancellationToken.None);
        Assert.Contains(detail, directory.Unreadiness, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", directory.Unreadiness, StringComparison.Ordinal);
        var result = await directory.LogInAsync("alice@example.org", "secret");
        Assert.Equal(AuthenticationOutcome.TemporarilyUnavailable, result.Outcome);
        Assert.DoesNotContain("secret", result.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_password_file_can_change()
    {
        using var folder = new MailProxy.Directory.Tests.Providers.File.TempFolder();
        await System.IO.File.WriteAllTextAsync(folder.File("password"), "wrong\n");
        await using var directory = SqlRig.PostgreSql(
            Server.Reader.Replace("Password=reader secret;", "", StringComparison.Ordinal), options => options.PasswordFile = folder.File("password"));
        await directory.StartAsync(CancellationToken.None);
        Assert.Contains("refuses the role's password", directory.Unreadiness, StringComparison.Ordinal);

        await System.IO.File.WriteAllTextAsync(folder.File("password"), "reader secret\n");
        await directory.ReadyAsync();
        Assert.Equal(AuthenticationOutcome.Authenticated, await directory.OutcomeAsync("alice@example.org", "secret"));
    }

    [Fact]
    public async Task A_slow_query_ends_in_time_and_does_not_block_others()
    {
        await using var directory = await StartAsync(options =>
        {
            options.Connections = 2;
            options.Timeout = TimeSpan.FromSeconds(6);
            options.UserQuery = "SELECT name, password FROM mailproxy.users, pg_sleep(CASE @local WHEN 'bob' THEN 60 ELSE 0 END) WHERE name = @user";
        });
        var slow = directory.LogInAsync("bob@example.org", "bob");
        for (var login = 0; login < 10; login++)
        {
            Assert.Equal(AuthenticationOutcome.Authenticated, await directory.OutcomeAsync("alice@example.org", "secret"));
        }

        Assert.False(slow.IsCompleted);
        var result = await slow;
        Assert.Equal(AuthenticationOutcome.TemporarilyUnavailable, result.Outcome);
        Assert.Contains("no answer to UserQuery within 6 s", result.Detail, StringComparison.Ordinal);
        await directory.ReadyAsync();
    }

    [Fact]
    public async Task When_too_many_wait_further_requests_are_refused_and_connections_stay_limited()
    {
        await using var directory = await StartAsync(options =>
        {
            (options.Connections, options.Waiting) = (2, 3);
            options.ConnectionString += ";Application Name=bounded";
            options.Timeout = TimeSpan.FromSeconds(30);
        });
        Task<AuthenticationResult>[] logins;
        await using (var connection = new NpgsqlConnection(Server.Owner))
        {
            // No query can end while the table is locked.
            await connection.OpenAsync();
            await using var command = new NpgsqlCommand("BEGIN; LOCK TABLE mailproxy.users IN ACCESS EXCLUSIVE MODE", connection);
            await command.ExecuteNonQueryAsync();
            logins = [.. Enumerable.Range(0, 20).Select(_ => directory.LogInAsync("alice@example.org", "secret"))];
            await Eventually.TrueAsync(() => logins.Count(login => login.IsCompleted) >= 15);
        }

        var results = await Task.WhenAll(logins);
        Assert.Equal(5, results.Count(result => result.Outcome == AuthenticationOutcome.Authenticated));
        Assert.Equal(15, results.Count(result => result.Detail.Contains("too many queries are waiting", StringComparison.Ordinal)));
        Assert.Null(directory.Unreadiness);
        Assert.InRange((long)(await Server.ExecuteAsync("SELECT count(*) FROM pg_stat_activity WHERE application_name = 'bounded'"))!, 1, 2);
    }

    [Fact]
    public async Task A_cancelled_request_returns_its_connection()
    {
        await using var directory = await StartAsync(options =>
        {
            options.Connections = 1;
            options.UserQuery = "SELECT name, password FROM mailproxy.users, pg_sleep(CASE @local WHEN 'bob' THEN 60 ELSE 0 END) WHERE name = @user";
        });
        using var gone = new CancellationTokenSource();
        var slow = directory.LogInAsync("bob@example.org", "bob", cancellationToken: gone.Token);
        await gone.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => slow);
        Assert.Equal(AuthenticationOutcome.Authenticated, await directory.OutcomeAsync("alice@example.org", "secret"));
        Assert.Null(directory.Unreadiness);
    }

    [Fact]
    public async Task A_locked_table_is_a_temporary_fault()
    {
        await using var directory = await StartAsync();
        await using (var connection = new NpgsqlConnection(Server.Owner))
        {
            await connection.OpenAsync();
            await using var command = new NpgsqlCommand("BEGIN; LOCK TABLE mailproxy.domains IN ACCESS EXCLUSIVE MODE", connection);
            await command.ExecuteNonQueryAsync();
            Assert.Equal(LookupOutcome.TemporarilyUnavailable, (await directory.LookUpAsync("x@example.org", CancellationToken.None)).Outcome);
            Assert.NotNull(directory.Unreadiness);
        }

        await directory.ReadyAsync();
        Assert.Equal(LookupOutcome.NoSuchUser, (await directory.LookUpAsync("x@example.org", CancellationToken.None)).Outcome);
    }

    [Fact]
    public async Task After_disposal_it_is_unavailable()
    {
        var directory = await StartAsync();
        await directory.DisposeAsync();
        await directory.DisposeAsync();
        Assert.Equal(AuthenticationOutcome.TemporarilyUnavailable, await directory.OutcomeAsync("alice@example.org", "secret"));
        Assert.Contains("stopped", directory.Unreadiness, StringComparison.Ordinal);
    }

    private async Task<SqlUserDirectory> StartAsync(Action<SqlDirectoryOptions>? change = null)
    {
        var directory = SqlRig.PostgreSql(Server.Reader, change);
        await directory.StartAsync(CancellationToken.None);
        Assert.Null(directory.Unreadiness);
        return directory;
    }
}
