using Npgsql;

namespace MailProxy.Store.Engine.Postgres;

/// <summary>
/// The only connection that writes a store's tables. It holds an advisory lock, so a second node cannot open the store while this connection lives. If the
/// connection fails, the store must restart, because another node may have changed the tables.
/// </summary>
internal sealed class PostgresWriter : IDisposable
{
    // If this node is silent for 5 s, PostgreSQL ends the node's session, so that another node can take over. This class sends a heartbeat every second.
    private const string Session = """
        SELECT set_config(name, '5000', false) FROM pg_settings
            WHERE name IN ('idle_session_timeout', 'idle_in_transaction_session_timeout', 'tcp_user_timeout');
        SELECT set_config('synchronous_commit', 'on', false) WHERE current_setting('synchronous_commit') = 'off'
        """;

    private readonly Lock _gate = new();
    private readonly NpgsqlConnection _connection;
    private readonly TaskCompletionSource<string> _lost = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ManualResetEventSlim _stop = new();
    private readonly Thread _heartbeat;

    private PostgresWriter(NpgsqlConnection connection)
    {
        _connection = connection;
        _heartbeat = new Thread(Beat) { IsBackground = true, Name = "store heartbeat" };
        _heartbeat.Start();
    }

    public Task<string> Lost => _lost.Task;

    /// <summary>Connects and takes the lock. Returns null if another node has it.</summary>
    /// <exception cref="NpgsqlException">There is no connection.</exception>
    public static PostgresWriter? TryOpen(NpgsqlDataSource source, string schema)
    {
        var connection = source.OpenConnection();
        try
        {
            using var take = new NpgsqlCommand("SELECT pg_try_advisory_lock(hashtextextended('mailproxy store ' || $1, 0))", connection);
            take.Parameters.AddWithValue(schema);
            if (take.ExecuteScalar() is not true)
            {
                return null;
            }

            using var session = new NpgsqlCommand(Session, connection);
            session.ExecuteNonQuery();
            (var writer, connection) = (new PostgresWriter(connection), null);
            return writer;
        }
        finally
        {
            connection?.Dispose();
        }
    }

    /// <exception cref="DatabaseException">The connection is lost, or the server has refused the work.</exception>
    public T Run<T>(Func<NpgsqlConnection, T> work)
    {
        lock (_gate)
        {
            try
            {
                return Lost.IsCompleted ? throw new DatabaseException("The connection to PostgreSQL is lost.", null, DatabaseFault.Unknown) : work(_connection);
            }
            catch (Exception error) when (error is NpgsqlException or InvalidOperationException)
            {
                _lost.TrySetResult($"PostgreSQL: {error.Message}");
                throw new DatabaseException($"PostgreSQL: {error.Message}", error, DatabaseFault.Unknown);
            }
        }
    }

    /// <param name="sql">SQL statements. They must not contain user input.</param>
    public void Execute(string sql) => Run(connection =>
    {
        using var command = new NpgsqlCommand(sql, connection);
        return command.ExecuteNonQuery();
    });

    public void Dispose()
    {
        _stop.Set();
        _heartbeat.Join();
        try
        {
            // The lock is released explicitly. Otherwise, the server would release it a moment after the disconnect, which may be too late for an immediate
            // restart.
            Execute("SELECT pg_advisory_unlock_all()");
        }
        catch (DatabaseException)
        {
            // The connection is lost, which releases the lock too.
        }

        _connection.Dispose();
        _stop.Dispose();
    }

    private void Beat()
    {
        try
        {
            while (!_stop.Wait(TimeSpan.FromSeconds(1)))
            {
                Execute("SELECT 1");
            }
        }
        catch (DatabaseException)
        {
            // The task Lost has already reported the failure.
        }
    }
}
