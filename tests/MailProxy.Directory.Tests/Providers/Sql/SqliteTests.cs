using System.Diagnostics;
using MailProxy.Directory.Providers.Sql;
using MailProxy.Directory.Tests.Providers.File;
using MailProxy.Testing;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.Sql;

public sealed class SqliteTests : IDisposable
{
    private const string Verdict = "SELECT name, home, password = '{PLAIN}' || @password AS verdict, disabled FROM users WHERE name = @user";

    private readonly TempFolder _folder = new();

    public SqliteTests() => SqliteFile.Create(Database);

    private string Database => _folder.File("users.db");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_default_schema_and_queries_work()
    {
        SqliteFile.Execute(Database, SqlSchema.Migration(SqlDialect.Sqlite));
        await using var directory = await StartAsync();
        await SqlContract.HoldsAsync(directory);
    }

    [Fact]
    public Task Columns_of_all_usual_types_are_understood() => SqlColumns.MeanTheSameAsync(
        StartAsync, "",
        ["json_array('::1', '192.0.2.0/24') AS allow_nets", "CAST('192.0.2.7' AS BLOB) AS allow_nets", "json_array('imap') AS protocols", "0.0 AS disabled"],
        ["json_array('pop3') AS protocols", "1.0 AS disabled"],
        ["0.0", "'0'", "'false'"],
        ["CAST(@user AS BLOB) AS name, CAST('{PLAIN}secret' AS BLOB) AS password, CAST('store-1' AS BLOB) AS home"]);

    [Fact]
    public async Task A_user_may_name_an_own_alias_as_the_user_to_act_as()
    {
        await using var directory =
            await StartAsync(options => options.UserQuery = "SELECT name, password FROM users WHERE name = replace(@user, 'al@', 'alice@')");
        Assert.Equal("alice@example.org", (await directory.LogInAsync("alice@example.org", "secret", authorizationId: "al@example.org")).User?.Name);
        Assert.Equal(AuthenticationOutcome.NotAuthorized, await directory.OutcomeAsync("bob@example.org", "bob", authorizationId: "al@example.org"));
    }

    [Fact]
    public async Task A_star_lets_a_user_act_as_everybody()
    {
        SqliteFile.Execute(Database, "UPDATE users SET may_act_as = '*' WHERE name = 'alice@example.org';");
        await using var directory = await StartAsync();
        Assert.Equal(AuthenticationOutcome.Authenticated, await directory.OutcomeAsync("alice@example.org", "secret", authorizationId: "app@example.org"));
        Assert.Equal(AuthenticationOutcome.NotAuthorized, await directory.OutcomeAsync("alice@example.org", "secret", authorizationId: "nobody@example.org"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task Sqlite3_accepts_the_shipped_schema()
    {
        var program = "/usr/bin/sqlite3";
        Assert.SkipUnless(Programs.Has(program), "sqlite3 is not installed");
        var path = _folder.File("other.db");
        for (var time = 0; time < 2; time++)
        {
            using var process = Process.Start(new ProcessStartInfo(program, ["-bail", path]) { RedirectStandardInput = true, RedirectStandardError = true })!;
            await process.StandardInput.WriteAsync(SqlSchema.Migration(SqlDialect.Sqlite));
            process.StandardInput.Close();
            Assert.Equal("", await process.StandardError.ReadToEndAsync());
            await process.WaitForExitAsync();
            Assert.Equal(0, process.ExitCode);
        }

        await using var directory = SqlRig.Sqlite(path);
        await directory.StartAsync(CancellationToken.None);
        Assert.Null(directory.Unreadiness);
    }

    [Theory]
    [InlineData("!", AuthenticationOutcome.Disabled)]
    [InlineData("*LK*", AuthenticationOutcome.Disabled)]
    [InlineData("{CRYPT}x", AuthenticationOutcome.WrongPassword)]
    [InlineData("!Secret1", AuthenticationOutcome.WrongPassword)]
    [InlineData("", AuthenticationOutcome.WrongPassword)]
    [InlineData("   ", AuthenticationOutcome.WrongPassword)]
    public async Task A_locked_account_is_a_refusal_not_a_fault(string stored, AuthenticationOutcome expected)
    {
        var password = expected == AuthenticationOutcome.Disabled ? stored + "{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=" : stored;
        await using var directory = await StartAsync(options => options.UserQuery = $"SELECT @user AS name, '{password}' AS password");
        Assert.Equal(expected, await directory.OutcomeAsync("alice@example.org", "secret"));
        Assert.Equal(AuthenticationOutcome.WrongPassword, await directory.OutcomeAsync("alice@example.org", "wrong"));
    }

    [Theory]
    [InlineData("'{NONSENSE}x' AS password")]
    [InlineData("'{PLAIN}secret' AS password, 'suspended' AS disabled")]
    public async Task Invalid_data_of_a_user_does_not_make_the_directory_unready(string columns)
    {
        await using var directory = await StartAsync(options => options.UserQuery = $"SELECT @user AS name, {columns}");
        var result = await directory.LogInAsync("alice@example.org", "secret");
        Assert.Equal((AuthenticationOutcome.TemporarilyUnavailable, true), (result.Outcome, result.HasAnswered));
    }

    [Fact]
    public async Task Names_and_passwords_cannot_inject_sql()
    {
        await using var directory = await StartAsync();
        await using var judging = await StartAsync(options => options.UserQuery = Verdict);
        await SqlInjection.MeansNothingAsync(directory);
        await SqlInjection.MeansNothingAsync(judging);
        await SqlContract.HoldsAsync(directory);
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
        }
    }

    [Fact]
    public async Task The_query_can_check_the_password()
    {
        await using var directory = await StartAsync(options => options.UserQuery = Verdict);
        Assert.Equal(AuthenticationOutcome.Authenticated, await directory.OutcomeAsync("alice@example.org", "secret"));
        Assert.Equal(AuthenticationOutcome.WrongPassword, await directory.OutcomeAsync("alice@example.org", "wrong"));
        Assert.Equal(AuthenticationOutcome.NoSuchUser, await directory.OutcomeAsync("nobody@example.org", "secret"));
        Assert.Equal(AuthenticationOutcome.Disabled, await directory.OutcomeAsync("disabled@example.org", "secret"));
    }

    [Fact]
    public async Task Changes_and_replaced_files_are_used_at_once()
    {
        await using var directory = await StartAsync();
        SqliteFile.Execute(Database, "UPDATE users SET password = '{PLAIN}new' WHERE name = 'alice@example.org'");
        Assert.Equal(AuthenticationOutcome.Authenticated, await directory.OutcomeAsync("alice@example.org", "new"));

        var other = _folder.File("other.db");
        SqliteFile.Create(other);
        SqliteFile.Execute(other, "UPDATE users SET home = 'elsewhere', password = '{PLAIN}other'; CREATE TABLE more (x)");
        System.IO.File.Move(other, Database, overwrite: true);
        var result = await directory.LogInAsync("alice@example.org", "other");
        Assert.Equal((AuthenticationOutcome.Authenticated, "elsewhere"), (result.Outcome, result.User?.Home));
    }

    [Fact]
    public async Task A_missing_or_damaged_file_is_a_temporary_fault()
    {
        await using var directory = await StartAsync();
        var kept = _folder.File("kept.db");
        System.IO.File.Move(Database, kept);
        await IsUnavailableAsync(directory, "does not exist");

        await System.IO.File.WriteAllTextAsync(Database, new string('x', 8192));
        await IsUnavailableAsync(directory, "is not a SQLite database");

        // Keep the first page of the database file, and overwrite the rest.
        var damaged = await System.IO.File.ReadAllBytesAsync(kept);
        damaged.AsSpan(4096).Fill(0xa5);
        await System.IO.File.WriteAllBytesAsync(Database, damaged);
        await IsUnavailableAsync(directory, "is damaged");

        System.IO.File.Move(kept, Database, overwrite: true);
        await directory.ReadyAsync();
        Assert.Equal(AuthenticationOutcome.Authenticated, await directory.OutcomeAsync("alice@example.org", "secret"));
    }

    [Fact]
    public async Task A_database_without_the_schema_reports_what_to_do()
    {
        var path = _folder.File("empty.db");
        SqliteFile.Execute(path, "CREATE TABLE other (x)");
        await using var directory = SqlRig.Sqlite(path);
        await directory.StartAsync(CancellationToken.None);
        Assert.Contains("has config/sql/sqlite.sql been applied to it?", directory.Unreadiness, StringComparison.Ordinal);
        SqliteFile.Create(path);
        await directory.ReadyAsync();
    }

    [Fact]
    public async Task A_locked_file_is_a_temporary_fault_within_the_time_limit()
    {
        await using var directory = await StartAsync();
        using (var writer = SqliteFile.Open(Database))
        {
            using var command = writer.CreateCommand();
            command.CommandText = "BEGIN EXCLUSIVE";
            command.ExecuteNonQuery();
            var watch = Stopwatch.StartNew();
            var results = await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => directory.LogInAsync("alice@example.org", "secret")));
            Assert.All(results, result => Assert.Equal(AuthenticationOutcome.TemporarilyUnavailable, result.Outcome));
            Assert.InRange(watch.Elapsed.TotalSeconds, 4.5, 30);
            Assert.Contains("locked by a writer", directory.Unreadiness, StringComparison.Ordinal);
        }

        await directory.ReadyAsync();
        Assert.Equal(AuthenticationOutcome.Authenticated, await directory.OutcomeAsync("alice@example.org", "secret"));
    }

    [Fact]
    public async Task A_short_lock_by_a_writer_only_delays_a_query()
    {
        await using var directory = await StartAsync();
        var writer = SqliteFile.Open(Database);
        using var command = writer.CreateCommand();
        command.CommandText = "BEGIN EXCLUSIVE";
        command.ExecuteNonQuery();
        var login = directory.LogInAsync("alice@example.org", "secret");
        writer.Dispose();
        Assert.Equal(AuthenticationOutcome.Authenticated, (await login).Outcome);
    }

    [Fact]
    public async Task An_endless_query_is_ended_and_does_not_block_others()
    {
        var (time, patience) = (new FakeTimeProvider(), TimeSpan.FromMinutes(2));
        await using var directory = await StartAsync(time, options =>
        {
            (options.Connections, options.Timeout) = (2, TimeSpan.FromSeconds(3));
            options.UserQuery = "SELECT name, password FROM users WHERE name = @user AND (@local <> 'bob' OR "
                + "(WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n) > 0)";
        });
        var endless = directory.LogInAsync("bob@example.org", "bob");
        Task<AuthenticationOutcome> OtherAsync() => directory.OutcomeAsync("alice@example.org", "secret").WaitAsync(patience);
        for (var login = 0; login < 50; login++)
        {
            Assert.Equal(AuthenticationOutcome.Authenticated, await OtherAsync());
        }

        Assert.False(endless.IsCompleted);
        time.Advance(TimeSpan.FromSeconds(3));
        Assert.Equal(AuthenticationOutcome.TemporarilyUnavailable, (await endless.WaitAsync(patience)).Outcome);

        // Cancelled queries must free their threads too.
        using var gone = new CancellationTokenSource();
        Task<AuthenticationResult>[] both =
            [.. Enumerable.Range(0, 2).Select(_ => directory.LogInAsync("bob@example.org", "bob", cancellationToken: gone.Token))];
        await gone.CancelAsync();
        foreach (var one in both)
        {
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => one);
        }

        Assert.Equal(AuthenticationOutcome.Authenticated, await OtherAsync());
    }

    [Fact]
    public async Task When_too_many_wait_further_requests_are_refused_at_once()
    {
        await using var directory = await StartAsync(options =>
        {
            (options.Connections, options.Waiting, options.Timeout) = (1, 2, TimeSpan.FromSeconds(3));
            options.UserQuery = "SELECT name, password FROM users WHERE name = @user AND (@local <> 'bob' OR "
                + "(WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n) > 0)";
        });
        var results = await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => directory.LogInAsync("bob@example.org", "bob")));
        Assert.All(results, result => Assert.Equal(AuthenticationOutcome.TemporarilyUnavailable, result.Outcome));
        Assert.InRange(results.Count(result => result.Detail.Contains("too many queries are waiting", StringComparison.Ordinal)), 17, 18);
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

    private static async Task IsUnavailableAsync(SqlUserDirectory directory, string detail)
    {
        var result = await directory.LogInAsync("alice@example.org", "secret");
        Assert.Equal(AuthenticationOutcome.TemporarilyUnavailable, result.Outcome);
        Assert.Contains(detail, result.Detail, StringComparison.Ordinal);
        Assert.Contains(detail, directory.Unreadiness, StringComparison.Ordinal);
    }

    private Task<SqlUserDirectory> StartAsync(Action<SqlDirectoryOptions>? change = null) => StartAsync(TimeProvider.System, change);

    private async Task<SqlUserDirectory> StartAsync(TimeProvider time, Action<SqlDirectoryOptions>? change)
    {
        var directory = SqlRig.Sqlite(Database, change, time);
        await directory.StartAsync(CancellationToken.None);
        Assert.Null(directory.Unreadiness);
        return directory;
    }
}
