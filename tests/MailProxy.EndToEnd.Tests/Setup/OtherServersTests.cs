using System.Text.Json;
using MailProxy.Directory.Tests.Redis;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Setup;

/// <summary><c>check --connect</c> at the servers that need no cluster. No store and no Consul runs, so each check fails.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class OtherServersTests : IDisposable
{
    private const string CarelessQuery = "Homes:Query=UPDATE mailproxy.users SET home = @home WHERE name = @user OR home IS NULL";

    private readonly TempDirectory _folder = new();
    private readonly int _closed = HeldPort.Take();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_right_to_write_homes_is_tried_and_no_home_changes()
    {
        Assert.SkipUnless(PostgresServer.IsInstalled, "needs PostgreSQL");
        await using var server = await PostgresServer.StartAsync();
        await server.ExecuteAsync("""
            CREATE SCHEMA mailproxy;
            CREATE TABLE mailproxy.users (name text, home text);
            INSERT INTO mailproxy.users VALUES ('alice@example.org', NULL);
            CREATE ROLE homes LOGIN PASSWORD 'right';
            GRANT USAGE ON SCHEMA mailproxy TO homes;
            """);
        string[] homes =
        [
            "Homes:Write=postgresql", $"Homes:ConnectionString={Account(server, "homes")}", $"Homes:PasswordFile={Put("password", "right")}",
        ];

        await SaysAsync(Proxy(homes), "FAILED     Homes", "42501");
        await server.ExecuteAsync("GRANT SELECT (name, home), UPDATE (home) ON mailproxy.users TO homes");
        await SaysAsync(Proxy(homes), "ok         Homes");
        await SaysAsync(Proxy([.. homes, CarelessQuery]), "FAILED     Homes", "rolled back");

        Assert.Equal(0L, await server.ExecuteAsync("SELECT count(home) FROM mailproxy.users"));
    }

    [Fact]
    public async Task What_could_change_a_home_for_good_is_not_run()
    {
        var mysql = $"Homes:ConnectionString=Server=127.0.0.1;Port={_closed};User ID=homes;Database=mail";
        await SaysAsync(Proxy("Homes:Write=mysql", mysql), "FAILED     Homes");
        await SaysAsync(Proxy("Homes:Write=MySQL", mysql, CarelessQuery), "not tried  Homes");

        var program = Put("set-home", $"#!/bin/sh\ntouch {_folder.File("ran")}\n");
        string[] command = ["Homes:Write=command", $"Homes:CommandPath={program}"];
        await SaysAsync(Proxy(command), "FAILED     Homes");
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        await SaysAsync(Proxy(command), "ok         Homes");
        Assert.False(File.Exists(_folder.File("ran")));
    }

    [Fact]
    public async Task Redis_is_judged_by_more_than_its_first_answer()
    {
        await using var redis = await RedisServer.StartNewAsync();
        async Task<string> AclAsync(params string[] words) =>
            (await ForeignProgram.RunAsync("redis-cli", ["-p", $"{redis.Port}", "ACL", .. words])).Expect(0).Output;
        string[] shared = [$"Shared:Servers:0=127.0.0.1:{redis.Port}", $"Shared:KeyFile={redis.KeyFile}", "Shared:Timeout=1s"];
        await AclAsync("SETUSER", "default", "-eval", "-evalsha");
        await SaysAsync(Proxy(shared), "FAILED     Redis");

        await AclAsync("LOG", "RESET");
        var checking = SaysAsync(Proxy(shared), "ok         Redis");
        await Eventually.TrueAsync(async () => (await AclAsync("LOG")).Contains("eval", StringComparison.Ordinal));
        await AclAsync("SETUSER", "default", "+@all");
        await checking;
    }

    [Fact]
    public async Task A_store_tries_its_database_its_bucket_and_its_relay()
    {
        Assert.SkipUnless(PostgresServer.IsInstalled && MinioServer.IsInstalled, "needs PostgreSQL and MinIO");
        await using var server = await PostgresServer.StartAsync();
        await server.ExecuteAsync("CREATE ROLE store LOGIN PASSWORD 'right'");
        await using var minio = new MinioServer();
        await minio.StartAsync();
        MailProxyProcess Store(string password, string bucket, int relay) => Check(new
        {
            Node = new { Name = "store-1", HostName = "localhost", Address = "127.0.0.1" },
            Store = new
            {
                Data = "data",
                Engine = "database",
                Database = new { ConnectionString = Account(server, "store"), PasswordFile = Put("password", password) },
                Archive = new { Target = "s3", minio.Url, Bucket = bucket, minio.CredentialsFile },
                Sieve = new { RelayHost = "127.0.0.1", RelayPort = relay },
            },
            Listeners = new[] { new { Protocol = "lmtp", Address = "127.0.0.1", Port = 2424, Tls = "none" } },
            Access = new { AllowClearText = true },
            Consul = new { Address = $"127.0.0.1:{_closed}" },
        });
        string[] trials = ["a login at PostgreSQL", "a listing of the bucket", "Store:Sieve:RelayHost"];

        // Any open port passes for a relay.
        await SaysAsync(Store("right", "archive", server.Port), [.. trials.Select(trial => $"ok         {trial}")]);
        await SaysAsync(Store("wrong", "missing", _closed), [.. trials.Select(trial => $"FAILED     {trial}")]);
    }

    private static string Account(PostgresServer server, string user) =>
        $"Host=127.0.0.1;Port={server.Port};Username={user};Database=postgres;SSL Mode=Disable";

    private static async Task SaysAsync(MailProxyProcess started, params string[] texts)
    {
        await using var check = started;
        Assert.True(await check.ExitAsync() == 1, check.Output);
        ConnectingTests.Says(check.Output, texts);
    }

    private MailProxyProcess Proxy(params string[] settings) => Check(
        new
        {
            Node = new { Name = "proxy-1", HostName = "localhost" },
            Listeners = new[] { new { Protocol = "imap", Address = "127.0.0.1", Port = 1143, Tls = "none" } },
            Directory = new { Provider = "file", File = new { Path = Put("users.json", """{ "domains": ["example.org"], "users": [] }""") } },
            Stores = new { Login = "password" },
            Consul = new { Address = $"127.0.0.1:{_closed}" },
        },
        settings);

    private MailProxyProcess Check(object config, params string[] settings) => MailProxyProcess.Start(
        ["check", Put("node.json", JsonSerializer.Serialize(config)), "--connect", .. settings.Select(setting => $"--set={setting}")]);

    private string Put(string name, string text)
    {
        File.WriteAllText(_folder.File(name), text);
        return _folder.File(name);
    }
}
