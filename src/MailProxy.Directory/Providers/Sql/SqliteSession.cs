using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace MailProxy.Directory.Providers.Sql;

/// <summary>
/// The connection of one SQLite thread to the database file. The connection is opened with the first query, and opened again when the file was replaced.
/// </summary>
internal sealed class SqliteSession(string path, string name, TimeSpan timeout) : IDisposable
{
    /// <summary>
    /// SQLite checks for cancellation after this many instructions of its virtual machine. Ten thousand instructions take some tens of microseconds.
    /// </summary>
    private const int InstructionsBetweenLooks = 10_000;

    private readonly Dictionary<SqlQuery, SqliteCommand> _commands = [];
    private SqliteConnection? _connection;
    private FileStamp? _stamp;
    private SqliteJob? _current;

    /// <summary>Runs a query. The method never throws.</summary>
    public SqlAnswer Answer(SqliteJob job)
    {
        _current = job;
        try
        {
            FollowFile();
            var command = CommandFor(job.Query);
            for (var index = 0; index < job.Query.Parameters.Count; index++)
            {
                command.Parameters[index].Value = job.Arguments[job.Query.Parameters[index]];
            }

            using var reader = command.ExecuteReader();
            return SqlReading.Read(reader, job.Query, name);
        }
        catch (Exception exception)
        {
            // After an error, the next query opens the file again, because the file may have been replaced or damaged.
            Close();
            return SqlAnswer.Of(SqliteFault.Of(exception, job.Query, path));
        }
        finally
        {
            _current = null;
        }
    }

    public void Dispose() => Close();

    /// <summary>
    /// Opens the database again if its file was replaced, because SQLite would continue to read the old file. A new file is recognised by its modification time
    /// and length. This check must not open and close the file itself. In POSIX, closing a file releases all locks that the process has on it, including
    /// SQLite's.
    /// </summary>
    private void FollowFile()
    {
        var info = new FileInfo(path);
        var stamp = info.Exists ? new FileStamp(info.LastWriteTimeUtc, info.Length) : null;
        if (_connection is not null && stamp != _stamp)
        {
            Close();
        }

        _stamp = stamp;
        _connection ??= Open();
    }

    private SqliteConnection Open()
    {
        var settings = new SqliteConnectionStringBuilder
        {
            DataSource = path,
            Mode = SqliteOpenMode.ReadOnly,
            Pooling = false,
            DefaultTimeout = Math.Max(1, (int)Math.Ceiling(timeout.TotalSeconds)),
        };
        var connection = new SqliteConnection(settings.ConnectionString);
        try
        {
            connection.Open();
            _ = raw.sqlite3_busy_timeout(connection.Handle, (int)timeout.TotalMilliseconds);
            raw.sqlite3_progress_handler(connection.Handle, InstructionsBetweenLooks, _ => _current?.IsAbandoned == true ? 1 : 0, null);
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    // SQL injection is not possible: the query text comes from the settings, and user input is passed as parameters.
    [SuppressMessage("Security", "CA2100:Review SQL queries for security vulnerabilities", Justification = "The query is configuration; see SqlQuery.")]
    private SqliteCommand CommandFor(SqlQuery query)
    {
        if (_commands.TryGetValue(query, out var known))
        {
            return known;
        }

        var command = _connection!.CreateCommand();
        command.CommandText = query.Text;
        foreach (var parameter in query.Parameters)
        {
            command.Parameters.Add(new SqliteParameter($"@{parameter}", SqliteType.Text));
        }

        command.Prepare();
        _commands.Add(query, command);
        return command;
    }

    private void Close()
    {
        foreach (var command in _commands.Values)
        {
            command.Dispose();
        }

        _commands.Clear();
        _connection?.Dispose();
        _connection = null;
    }
}
