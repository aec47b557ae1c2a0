using System.Diagnostics;
using Npgsql;

namespace MailProxy.Testing;

/// <summary>
/// A real PostgreSQL server in a temporary folder. Its port stays the same across restarts. PostgreSQL refuses to run as root, so root starts it as the user
/// "postgres".
/// </summary>
public sealed class PostgresServer : IAsyncDisposable
{
    private static readonly string? ProgramFolder = Directory.Exists("/usr/lib/postgresql")
        ? Directory.GetDirectories("/usr/lib/postgresql").Order().Select(folder => Path.Combine(folder, "bin"))
            .LastOrDefault(folder => File.Exists(Path.Combine(folder, "initdb")))
        : null;

    private readonly string _folder = Directory.CreateTempSubdirectory("mailproxy-postgres-").FullName;
    private readonly List<string> _settings = [];
    private WatchedProcess? _process;

    private PostgresServer()
    {
    }

    public int Port { get; } = HeldPort.Take();

    public static bool IsInstalled => Programs.Has(Path.Combine(ProgramFolder ?? "/usr/lib/postgresql", "initdb"));

    public string Owner => $"Host=127.0.0.1;Port={Port};Username=owner;Database=postgres;Pooling=false;SSL Mode=Disable";

    private string Data => Path.Combine(_folder, "data");

    /// <summary>Creates and starts a server. Check <see cref="IsInstalled"/> first.</summary>
    public static async Task<PostgresServer> StartAsync(params string[] settings)
    {
        var server = new PostgresServer();
        server._settings.AddRange(settings);
        try
        {
            if (Environment.IsPrivilegedProcess)
            {
                await RunAsync("chown", "postgres", server._folder);
            }

            var (program, arguments) = AsUser("initdb", "-D", server.Data, "-U", "owner", "--auth=trust", "--no-sync", "-E", "UTF8", "--locale=C");
            await RunAsync(program, arguments);
            await File.WriteAllTextAsync(
                Path.Combine(server.Data, "pg_hba.conf"), "host all,replication owner 127.0.0.1/32 trust\nhost all all 127.0.0.0/8 scram-sha-256\n");
            await server.LaunchAsync();
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts a synchronous standby of this server. From then on, a commit completes only when both servers have it.</summary>
    public async Task<PostgresServer> StartStandbyAsync()
    {
        var standby = new PostgresServer();
        if (Environment.IsPrivilegedProcess)
        {
            await RunAsync("chown", "postgres", standby._folder);
        }

        var (program, arguments) =
            AsUser("pg_basebackup", "-h", "127.0.0.1", "-p", $"{Port}", "-U", "owner", "-D", standby.Data, "-R", "-c", "fast", "--no-sync");
        await RunAsync(program, arguments);
        await standby.LaunchAsync();
        await ExecuteAsync("ALTER SYSTEM SET synchronous_standby_names = '*'");
        await ExecuteAsync("SELECT pg_reload_conf()");
        await Eventually.TrueAsync(
            async () => await ExecuteAsync("SELECT 1 FROM pg_stat_replication WHERE sync_state = 'sync'") is not null,
            () => standby._process?.Output);

        return standby;
    }

    /// <summary>Starts or restarts the server, and waits until it answers.</summary>
    public async Task LaunchAsync()
    {
        string[] settings =
            ["fsync=off", "listen_addresses=127.0.0.1,127.0.0.2", "unix_socket_directories=", $"port={Port}", .. _settings];
        _process = Start("postgres", ["-D", Data, .. settings.SelectMany(setting => new[] { "-c", setting })]);
        await _process.ReadyAsync(AnswersAsync);
    }

    /// <summary>
    /// Kills all processes of the server, like a power failure. It waits for each, because PostgreSQL does not start
    /// while one of them has the old shared memory.
    /// </summary>
    public async Task KillAsync()
    {
        await _process!.DisposeAsync();
        _process = null;
        File.Delete(Path.Combine(Data, "postmaster.pid"));
    }

    /// <summary>Freezes the whole server. The kernel still accepts connections.</summary>
    public void Freeze() => ProcessTree.Freeze(_process!.Id);

    /// <summary>Ends the freeze.</summary>
    public void Thaw() => ProcessTree.Thaw(_process!.Id);

    /// <summary>Runs a script as the superuser, in one transaction.</summary>
    public async Task<object?> ExecuteAsync(string sql)
    {
        await using var connection = new NpgsqlConnection(Owner);
        await connection.OpenAsync();
        await using var command = new NpgsqlCommand(sql, connection);
        return await command.ExecuteScalarAsync();
    }

    /// <summary>Writes a file into the server's folder, and makes it readable for the server.</summary>
    public string WriteFile(string name, string text)
    {
        var path = Path.Combine(_folder, name);
        File.WriteAllText(path, text);
        if (Environment.IsPrivilegedProcess)
        {
            RunAsync("chown", "postgres", path).GetAwaiter().GetResult();
        }

        if (!OperatingSystem.IsWindows())
        {
            SetMode(path);
        }

        return path;
    }

    [System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
    private static void SetMode(string path) => File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);

    public async ValueTask DisposeAsync()
    {
        if (_process is { HasExited: false })
        {
            // After SIGKILL, the server's shared memory would stay until the machine restarts.
            Thaw();
            Signals.TrySend(_process.Id, Signals.Quit);
            await _process.ExitAsync();
        }

        if (_process is not null)
        {
            await _process.DisposeAsync();
        }

        Directory.Delete(_folder, recursive: true);
    }

    /// <summary>Starts another program as the server's user.</summary>
    public static WatchedProcess Start(string program, params string[] arguments)
    {
        var (file, all) = AsUser(program, arguments);
        string[] command = [.. Programs.OwnSession, file, .. all];
        return new WatchedProcess(new ProcessStartInfo(command[0], command[1..]) { WorkingDirectory = "/" });
    }

    private static (string Program, string[] Arguments) AsUser(string program, params string[] arguments)
    {
        var file = Path.Combine(ProgramFolder!, program);
        return Environment.IsPrivilegedProcess
            ? ("setpriv", ["--reuid=postgres", "--regid=postgres", "--clear-groups", "--", file, .. arguments])
            : (file, arguments);
    }

    private static Task RunAsync(string program, params string[] arguments) =>
        WatchedProcess.RunAsync(new ProcessStartInfo(program, arguments) { WorkingDirectory = "/" });

    private async Task<bool> AnswersAsync()
    {
        try
        {
            await ExecuteAsync("SELECT 1");
            return true;
        }
        catch (NpgsqlException)
        {
            return false;
        }
    }
}
