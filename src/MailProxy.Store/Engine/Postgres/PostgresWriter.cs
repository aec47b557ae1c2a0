using System.Diagnostics;
using Npgsql;

namespace MailProxy.Store.Engine.Postgres;

/// <summary>
/// The only connection that writes a store's tables. It holds an advisory lock, so a second node cannot open the store while this connection lives. If the
/// connection fails, the store must restart, because another node may have changed the tables.
/// </summary>
internal sealed class PostgresWriter : IDisposable
{
    // If this node is silent for 5 s, PostgreSQL ends the node's session, so that another node can take over. This class sends a heartbeat every second.
    // The other settings are fixed for the session, whatever the role or the server's configuration says: a commit waits for a synchronous standby, and the
    // server warns if that wait is ended.
    private const string Session = """
        SELECT set_config(name, '5000', false) FROM pg_settings
            WHERE name IN ('idle_session_timeout', 'idle_in_transaction_session_timeout', 'tcp_user_timeout');
        SELECT set_config(name, CASE WHEN setting IN ('off', 'local') THEN 'on' ELSE setting END, false) FROM pg_settings WHERE name = 'synchronous_commit';
        SELECT set_config('client_min_messages', 'warning', false)
        """;

    private readonly Lock _gate = new();
    private readonly NpgsqlDataSource _source;
    private readonly NpgsqlConnection _connection;
    private readonly string _schema;
    private readonly TaskCompletionSource<string> _lost = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ManualResetEventSlim _stop = new();
    private readonly Thread _heartbeat;
    private readonly Thread _watchdog;

    // The timestamp at which the current work began, or 0 if there is none.
    private long _busySince;

    private PostgresWriter(NpgsqlDataSource source, NpgsqlConnection connection, string schema)
    {
        (_source, _connection, _schema) = (source, connection, schema);

        // The warning has no code of its own, and its text may be translated. It is known by the server's function that sends it.
        _connection.Notice += (_, sent) => WasWaitEnded |= sent.Notice is { InvariantSeverity: "WARNING", Routine: "SyncRepWaitForLSN" };
        _watchdog = new Thread(Watch) { IsBackground = true, Name = "store watchdog" };
        _watchdog.Start();
        _heartbeat = new Thread(Beat) { IsBackground = true, Name = "store heartbeat" };
        _heartbeat.Start();
    }

    public Task<string> Lost => _lost.Task;

    /// <summary>True if the current work of <see cref="Run"/> has made a commit whose wait for the synchronous standby was ended.</summary>
    public bool WasWaitEnded { get; private set; }

    /// <summary>Work that the heartbeat's thread does after each heartbeat.</summary>
    public Action? EachSecond { get; set; }

    /// <summary>Connects and takes the lock. Returns null if another node has it.</summary>
    /// <exception cref="NpgsqlException">There is no connection.</exception>
    public static PostgresWriter? TryOpen(NpgsqlDataSource source, string schema)
    {
        var connection = source.OpenConnection();
        try
        {
            if (!WriterLock.TryTake(connection, schema))
            {
                return null;
            }

            using var session = new NpgsqlCommand(Session, connection);
            session.ExecuteNonQuery();
            (var writer, connection) = (new PostgresWriter(source, connection, schema), null);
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
                WasWaitEnded = false;
                Volatile.Write(ref _busySince, Stopwatch.GetTimestamp());
                return Lost.IsCompleted ? throw new DatabaseException("The connection to PostgreSQL is lost.", null, DatabaseFault.Unknown) : work(_connection);
            }
            catch (Exception error) when (error is NpgsqlException or InvalidOperationException)
            {
                _lost.TrySetResult($"PostgreSQL: {error.Message}");
                throw new DatabaseException($"PostgreSQL: {error.Message}", error, DatabaseFault.Unknown);
            }
            finally
            {
                Volatile.Write(ref _busySince, 0);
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
        _watchdog.Join();
        while (!_heartbeat.Join(TimeSpan.FromMilliseconds(200)))
        {
            EndWait(TimeSpan.Zero);
        }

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
                EachSecond?.Invoke();
            }
        }
        catch (DatabaseException)
        {
            // The task Lost has already reported the failure.
        }
    }

    private void Watch()
    {
        while (!_stop.Wait(TimeSpan.FromMilliseconds(500)))
        {
            if (Volatile.Read(ref _busySince) is not 0 and var since && Stopwatch.GetElapsedTime(since) >= WriterLock.Patience)
            {
                EndWait(WriterLock.Patience);
            }
        }
    }

    private void EndWait(TimeSpan age)
    {
        try
        {
            using var other = _source.OpenConnection();
            WriterLock.EndWait(other, _schema, age);
        }
        catch (Exception error) when (error is NpgsqlException or InvalidOperationException or TimeoutException)
        {
            // The caller tries again. If no attempt succeeds, Npgsql ends the wait at its command timeout.
        }
    }
}
