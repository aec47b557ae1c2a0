using System.Diagnostics;
using System.Security.Cryptography.X509Certificates;
using MailProxy.Directory.Providers.Sql;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using MySqlConnector;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.Sql;

/// <summary>A real MariaDB server with a read-only user. Each test creates its own database.</summary>
public sealed class MariaDbServer : IAsyncLifetime
{
    private const string Program = "/usr/sbin/mariadbd";
    private const string Small = "--no-defaults --innodb-log-file-size=4M --innodb-buffer-pool-size=16M --innodb-flush-log-at-trx-commit=2";

    private readonly TempDirectory _folder = new();
    private WatchedProcess? _process;
    private int _databases;

    public int Port { get; } = HeldPort.Take();

    // A starting server deletes the temporary tables that it finds, so two servers must not share their tmpdir.
    private string Options => $"{Small} --user={Environment.UserName} --datadir={_folder.File("data")} --tmpdir={_folder.File("")}";

    public async ValueTask InitializeAsync()
    {
        if (Programs.Has(Program))
        {
            var install = $"mariadb-install-db {Options} --skip-test-db --auth-root-authentication-method=normal";
            await WatchedProcess.RunAsync(new ProcessStartInfo("sh", ["-c", install]));
            using var certificate = new TestAuthority().Server();
            await System.IO.File.WriteAllTextAsync(
                _folder.File("tls.pem"), $"{certificate.ExportCertificatePem()}\n{certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem()}\n");
            await LaunchAsync();
            await ExecuteAsync("", "CREATE USER mailproxy IDENTIFIED BY 'reader secret'; GRANT SELECT ON *.* TO mailproxy");
        }
    }

    public async Task LaunchAsync()
    {
        var listen = $"--bind-address=127.0.0.1 --port={Port} --socket={_folder.File("socket")} --ssl-cert={_folder.File("tls.pem")}";
        _process = new WatchedProcess(new ProcessStartInfo(Program, $"{Options} {listen}"));
        await _process.ReadyAsync(async () => await Record.ExceptionAsync(() => ExecuteAsync("", "SELECT 1")) is null);
    }

    public async Task KillAsync()
    {
        await _process!.DisposeAsync();
        _process = null;
    }

    /// <summary>Closes the connections of the read-only user, as the server does after its <c>wait_timeout</c>.</summary>
    public Task CloseConnectionsAsync() => ExecuteAsync("", "KILL CONNECTION USER mailproxy");

    /// <summary>Makes a database, runs a script in it, and returns the settings for it. Skips the test if MariaDB is not installed.</summary>
    public async Task<SqlDirectoryOptions> CreateAsync(string script, string schema = SqlSchema.Own)
    {
        Assert.SkipUnless(Programs.Has(Program), "mariadb-server is not installed");
        var name = $"mail{Interlocked.Increment(ref _databases)}";
        await ExecuteAsync("", $"CREATE DATABASE {name} CHARACTER SET utf8mb4");
        await ExecuteAsync(name, script);
        await System.IO.File.WriteAllTextAsync(_folder.File(name), "reader secret\n");

        // The timeout is long, so that queries do not time out on a busy machine.
        return new SqlDirectoryOptions
        {
            ConnectionString = $"Host=127.0.0.1;Port={Port};Database={name};Username=mailproxy",
            PasswordFile = _folder.File(name),
            Schema = schema,
            Timeout = TimeSpan.FromSeconds(30),
        };
    }

    public static async Task<SqlUserDirectory> OpenAsync(SqlDirectoryOptions options)
    {
        Assert.Empty(options.Validate("Sql", SqlDialect.MySql));
        var directory = SqlUserDirectory.MySql(options, NullLogger<SqlUserDirectory>.Instance, TimeProvider.System);
        await directory.StartAsync(CancellationToken.None);
        return directory;
    }

    public async ValueTask DisposeAsync()
    {
        await (_process is null ? Task.CompletedTask : KillAsync());
        _folder.Dispose();
    }

    private async Task ExecuteAsync(string database, string script)
    {
        await using var connection = new MySqlConnection($"Host=127.0.0.1;Port={Port};Username=root;Database={database};Pooling=false;Default Command Timeout=120");
        await connection.OpenAsync();
        await using var command = new MySqlCommand(script, connection);
        await command.ExecuteNonQueryAsync();
    }
}
