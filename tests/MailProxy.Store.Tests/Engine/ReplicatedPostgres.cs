using MailProxy.Store.Engine.Postgres;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Store.Tests.Engine;

/// <summary>A PostgreSQL server with a synchronous streaming standby. Stores use a role without special rights.</summary>
public sealed class ReplicatedPostgres : IAsyncLifetime
{
    public const string Waiting = "FROM pg_stat_activity WHERE wait_event = 'SyncRep'";

    private int _roles;
    private bool _isAway;

    public PostgresServer Primary { get; private set; } = null!;

    public PostgresServer Standby { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        if (PostgresServer.IsInstalled)
        {
            Primary = await PostgresServer.StartAsync("wal_keep_size=256MB", "autovacuum=off", "wal_retrieve_retry_interval=100ms");
            Standby = await Primary.StartStandbyAsync();
        }
    }

    /// <summary>Returns the settings for a new store.</summary>
    /// <param name="setting">A setting of the store's role, such as <c>synchronous_commit = off</c>.</param>
    public async Task<PostgresOptions> NewAsync(string? setting = null)
    {
        Assert.SkipUnless(PostgresServer.IsInstalled, "postgresql is not installed");
        await BringStandbyBackAsync();
        var role = $"store_{++_roles}";
        await Primary.ExecuteAsync($"CREATE ROLE {role} LOGIN PASSWORD 'secret'; GRANT CREATE ON DATABASE postgres TO {role}"
            + (setting is null ? "" : $"; ALTER ROLE {role} SET {setting}"));
        var connection = $"Host=127.0.0.1;Port={Primary.Port};Username={role};Password=secret;Database=postgres;SSL Mode=Disable";
        return new() { ConnectionString = connection, Schema = role };
    }

    public async Task TakeStandbyAwayAsync()
    {
        await Standby.KillAsync();
        _isAway = true;
    }

    public async Task BringStandbyBackAsync()
    {
        if (_isAway)
        {
            await Standby.LaunchAsync();
            _isAway = false;
        }
    }

    /// <summary>Returns when a commit waits for the standby, or when the task has ended.</summary>
    public Task UntilWaitingAsync(Task task) =>
        Eventually.TrueAsync(async () => task.IsCompleted || await Primary.ExecuteAsync($"SELECT 1 {Waiting}") is not null);

    /// <summary>Cancels each wait for the standby until the task has ended, so that a test need not wait for the store to do that.</summary>
    public async Task CancelWaitsAsync(Task task)
    {
        while (!task.IsCompleted)
        {
            await Primary.ExecuteAsync($"SELECT pg_cancel_backend(pid) {Waiting}");
            await Pace.PauseAsync(50, TestStore.Stop);
        }

        await task;
    }

    /// <summary>Counts the messages that the standby has flushed, as soon as it has replayed them.</summary>
    public async Task<long> MessagesAtStandbyAsync(PostgresOptions store)
    {
        var received = await Standby.ExecuteAsync("SELECT pg_last_wal_receive_lsn()::text");
        await Eventually.TrueAsync(async () => await Standby.ExecuteAsync($"SELECT pg_last_wal_replay_lsn() >= '{received}'") is true);

        return (long)(await Standby.ExecuteAsync($"SELECT count(*) FROM {store.Schema}.messages"))!;
    }

    public async ValueTask DisposeAsync()
    {
        await (Standby?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (Primary?.DisposeAsync() ?? ValueTask.CompletedTask);
    }
}
