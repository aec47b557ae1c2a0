using System.Diagnostics;
using Npgsql;

namespace MailProxy.Store.Engine.Postgres;

/// <summary>The advisory lock that a store's writing connection holds.</summary>
internal static class WriterLock
{
    /// <summary>How long a commit may wait for a synchronous standby. Then the wait is ended, so that clients get an answer.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private const string Key = "hashtextextended('mailproxy store ' || $1, 0)";

    // How long a server process may take to notice that its client is gone.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(3);

    /// <summary>Takes the lock. Returns false if another node has it.</summary>
    public static bool TryTake(NpgsqlConnection connection, string schema)
    {
        // A server process that waits for a standby does not notice that its client has died. It keeps the lock until somebody ends the wait.
        var began = Stopwatch.GetTimestamp();
        for (var wasEnded = false; Ask(connection, $"SELECT pg_try_advisory_lock({Key})", schema) is not true; Thread.Sleep(100))
        {
            var isEnded = EndWait(connection, schema, Patience);
            wasEnded |= isEnded is true;
            if ((isEnded is null && !wasEnded) || Stopwatch.GetElapsedTime(began) > Patience + Grace)
            {
                return Ask(connection, $"SELECT pg_try_advisory_lock({Key})", schema) is true;
            }
        }

        return true;
    }

    /// <summary>
    /// Ends the lock holder's wait for a synchronous standby, if its statement has the given age. Returns null if the holder does not wait, and false if its
    /// statement is younger.
    /// </summary>
    public static bool? EndWait(NpgsqlConnection connection, string schema, TimeSpan age) => Ask(
        connection,
        $"""
        SELECT CASE WHEN query_start <= clock_timestamp() - $2 THEN pg_cancel_backend(pid) ELSE false END FROM pg_stat_activity JOIN pg_locks USING (pid)
            WHERE wait_event = 'SyncRep' AND datname = current_database() AND locktype = 'advisory' AND ((classid::bigint << 32) | objid::bigint) = {Key}
        """,
        schema,
        age) as bool?;

    private static object? Ask(NpgsqlConnection connection, string sql, params object[] values)
    {
        using var command = new NpgsqlCommand(sql, connection);
        Array.ForEach(values, value => command.Parameters.AddWithValue(value));
        return command.ExecuteScalar();
    }
}
