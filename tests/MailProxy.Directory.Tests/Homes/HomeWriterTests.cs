using MailProxy.Directory.Homes;
using MailProxy.Directory.Providers.Sql;
using MailProxy.Directory.Tests.Providers.Ldap;
using MailProxy.Directory.Tests.Providers.Sql;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MailProxy.Directory.Tests.Homes;

/// <summary>In each directory, Alice's home is store-1 at first, and Bob has none.</summary>
public sealed class HomeWriterTests : IDisposable
{
    private const string Alice = "alice@example.org";
    private const string Bob = "bob@example.org";

    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_users_file()
    {
        var file = Put("users.json", """
            {"domains":["example.org"],"users":[{"name":"alice@example.org","password":"{PLAIN}a","home":"store-1"},{"name":"bob@example.org","password":"{PLAIN}b"}]}
            """);
        await WritesOnlyOverTheExpectedHomeAsync(new() { Write = "file" }, new() { File = { Path = file } });
    }

    [Theory]
    [InlineData("")]
    [InlineData("UPDATE users SET home = @home WHERE name = @local || '@' || @domain AND COALESCE(home, '') = @old")]
    public async Task SQLite(string query)
    {
        SqliteFile.Create(_folder.File("users.db"));
        await WritesOnlyOverTheExpectedHomeAsync(new() { Write = "sqlite", Query = query }, new() { Provider = "sqlite", Sql = { Path = _folder.File("users.db") } });
    }

    [Fact]
    public async Task A_query_that_would_change_several_users_changes_none()
    {
        SqliteFile.Create(_folder.File("users.db"));
        var directory = new DirectoryOptions { Provider = "sqlite", Sql = { Path = _folder.File("users.db") } };
        var writer = Writer(new() { Write = "sqlite", Query = "UPDATE users SET home = @home WHERE name = @user OR home IS NULL" }, directory);

        await Assert.ThrowsAsync<IOException>(() => writer.CheckAsync(default));
        await Assert.ThrowsAsync<IOException>(() => writer.WriteAsync([new(Alice, "store-2", "store-1")], default));

        Assert.Equal(("store-1", null), await HomesAsync(directory));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task PostgreSQL_with_the_role_from_the_manual_and_a_replica_that_lags()
    {
        await using var server = await PostgresDirectory.StartAsync();
        var role = PageBlock.Read("pins.md").First(block => block.Language == "sql");
        await server.ExecuteAsync(SqlRig.Users("mailproxy.", "true") + role.Text);
        await using var replica = await server.StartStandbyAsync();
        await replica.ExecuteAsync("SELECT pg_wal_replay_pause()");
        await Eventually.TrueAsync(async () => (string?)await replica.ExecuteAsync("SELECT pg_get_wal_replay_pause_state()") == "paused");
        var options = new DirectoryOptions
        {
            Provider = "postgresql",
            Sql = { ConnectionString = server.Reader.Replace("127.0.0.1", $"127.0.0.1,127.0.0.1:{replica.Port}", StringComparison.Ordinal), Timeout = TimeSpan.FromSeconds(30) },
        };
        await Assert.ThrowsAsync<IOException>(() => Writer(new() { Write = "postgresql", ConnectionString = server.Reader }, options).CheckAsync(default));

        var account = $"Host=127.0.0.1:{replica.Port},127.0.0.1:{server.Port};Database=postgres;Username=mailproxy_homes;SSL Mode=Disable";
        await WritesOnlyOverTheExpectedHomeAsync(new() { Write = "postgresql", ConnectionString = account, PasswordFile = Put("password", "long and random\n") }, options);

        await using var directory = UserDirectoryFactory.Create(options, NullLoggerFactory.Instance, TimeProvider.System);
        await directory.StartAsync(default);
        await using var reader = await HomeReader.OpenAsync(options, directory, TimeProvider.System, default);
        Assert.Equal(["store-1", "store-2"], (await reader.ReadAsync(Alice, default)).Found.Select(one => one.User.Home).Distinct().Order());
        await replica.ExecuteAsync("SELECT pg_wal_replay_resume()");
        await Eventually.TrueAsync(async () => (await reader.ReadAsync(Alice, default)) is { Problem: null } read && read.Found.All(one => one.User.Home == "store-2"));
        await replica.KillAsync();
        Assert.Contains("gives no answer", (await reader.ReadAsync(Alice, default)).Problem, StringComparison.Ordinal);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task MariaDB()
    {
        await using var server = new MariaDbServer();
        await server.InitializeAsync();
        var sql = await server.CreateAsync(SqlSchema.Migration(SqlDialect.MySql) + SqlRig.Users("", "TRUE") + "GRANT UPDATE (home) ON users TO mailproxy");
        await WritesOnlyOverTheExpectedHomeAsync(
            new() { Write = "mysql", ConnectionString = sql.ConnectionString, PasswordFile = sql.PasswordFile }, new() { Provider = "mysql", Sql = sql });

        sql = await server.CreateAsync(
            "CREATE TABLE plain (name TEXT, home TEXT) ENGINE=MyISAM; INSERT INTO plain VALUES ('a', NULL), ('b', NULL);"
            + "GRANT SELECT, UPDATE ON plain TO mailproxy");
        var query = "UPDATE plain SET home = @home WHERE name = @user OR home IS NULL";
        var careless = Writer(new() { Write = "mysql", ConnectionString = sql.ConnectionString, PasswordFile = sql.PasswordFile, Query = query }, new());
        var error = await Assert.ThrowsAsync<IOException>(() => careless.WriteAsync([new(Alice, "store-2", null)], default));
        Assert.Contains("With MyISAM or Aria the rows stay changed", error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("rolled back", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task LDAP()
    {
        await using var server = SlapdServer.Create(
            Ldif.Example + Ldif.Entry(SlapdServer.WriterDn, ("objectClass", "person"), ("cn", "homes"), ("sn", "homes"), ("userPassword", "writer")));
        await server.StartAsync();
        var directory = new DirectoryOptions { Provider = "ldap", Ldap = Directories.Options(server) };
        var reader = Writer(new() { Write = "ldap", BindDn = SlapdServer.ServiceDn, PasswordFile = server.PasswordFile }, directory);
        Assert.Contains("LDAP refuses", (await reader.WriteAsync([new(Alice, "store-2", "store-1")], default))[Alice], StringComparison.Ordinal);
        await Assert.ThrowsAsync<IOException>(
            () => Writer(new() { Write = "ldap", BindDn = SlapdServer.WriterDn, PasswordFile = server.PasswordFile }, directory).CheckAsync(default));

        await WritesOnlyOverTheExpectedHomeAsync(new() { Write = "ldap", BindDn = SlapdServer.WriterDn, PasswordFile = Put("password", "writer") }, directory);
    }

    [Fact]
    [System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
    public async Task A_command_gets_names_as_arguments_and_can_refuse()
    {
        var program = Put("set-home", $"#!/bin/sh\n[ \"$3\" ] || {{ echo no way >&2; exit 3; }}\nprintf '%s|' \"$@\" > '{_folder.File("told")}'\n");
        var writer = Writer(new() { Write = "command", CommandPath = program }, new());
        await Assert.ThrowsAsync<IOException>(() => writer.CheckAsync(default));
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);

        var refused = await writer.WriteAsync([new("$(x) 'a'@example.org", "store-2", "store-1"), new(Bob, "store-2", null)], default);

        Assert.Equal("$(x) 'a'@example.org|store-2|store-1|", await File.ReadAllTextAsync(_folder.File("told")));
        Assert.Contains("ended with 3: no way", Assert.Single(refused).Value, StringComparison.Ordinal);
    }

    [Fact]
    public void An_unknown_kind_is_refused() =>
        Assert.Contains("'postgres' is unknown", Assert.Single(new HomeOptions { Write = "postgres" }.Validate("Homes", new())), StringComparison.Ordinal);

    private static IHomeWriter Writer(HomeOptions homes, DirectoryOptions directory)
    {
        directory.PassOn();
        Assert.Empty(homes.Validate("Homes", directory));
        return homes.CreateWriter(directory, TimeProvider.System)!;
    }

    private static async Task WritesOnlyOverTheExpectedHomeAsync(HomeOptions homes, DirectoryOptions directory)
    {
        var writer = Writer(homes, directory);
        await writer.CheckAsync(default);
        var refused = await writer.WriteAsync([new(Alice, "store-9", "store-8"), new(Bob, "store-9", "store-8"), new("o'nobody@example.org", "store-9", null)], default);
        Assert.Equal(3, refused.Count);
        Assert.Equal([Alice], (await writer.WriteAsync([new(Alice, "store-9", null)], default)).Keys);
        Assert.Equal(("store-1", null), await HomesAsync(directory));
        Assert.Empty(await writer.WriteAsync([new(Alice, "store-2", "store-1"), new(Bob, "store-3", null)], default));
        Assert.Equal(("store-2", "store-3"), await HomesAsync(directory));
    }

    private static async Task<(string? Alice, string? Bob)> HomesAsync(DirectoryOptions options)
    {
        await using var directory = UserDirectoryFactory.Create(options, NullLoggerFactory.Instance, TimeProvider.System);
        await directory.StartAsync(default);
        return ((await directory.LookUpAsync(Alice, default)).Users[0].Home, (await directory.LookUpAsync(Bob, default)).Users[0].Home);
    }

    private string Put(string name, string text)
    {
        File.WriteAllText(_folder.File(name), text);
        return _folder.File(name);
    }
}
