using MailProxy.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.Sql;

/// <summary>
/// Debian's pgbouncer in front of a server. It runs the transactions of all clients over a few shared connections. A client's prepared statements may therefore
/// be missing, or be mixed up with those of another client.
/// </summary>
internal sealed class PgBouncer : IAsyncDisposable
{
    private const string Program = "/usr/sbin/pgbouncer";

    private readonly WatchedProcess _process;

    private PgBouncer(WatchedProcess process, int port) => (_process, Port) = (process, port);

    public int Port { get; }

    public string Reader => $"Host=127.0.0.1;Port={Port};Username=mailproxy;Database=mail;SSL Mode=Disable";

    public static async Task<PgBouncer> StartAsync(PostgresServer server)
    {
        Assert.SkipUnless(Programs.Has(Program), "pgbouncer is not installed");
        var port = HeldPort.Take();
        var file = server.WriteFile("pool.ini", $"""
            [databases]
            mail = host=127.0.0.1 port={server.Port} dbname=postgres user=owner
            [pgbouncer]
            listen_addr = 127.0.0.1
            listen_port = {port}
            unix_socket_dir =
            auth_type = any
            pool_mode = transaction
            default_pool_size = 3
            """);
        var bouncer = new PgBouncer(PostgresServer.Start(Program, file), port);
        await bouncer._process.ListensAsync(port);
        return bouncer;
    }

    public ValueTask DisposeAsync() => _process.DisposeAsync();
}
