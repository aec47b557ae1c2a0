namespace MailProxy.Directory.Providers.Sql;

/// <summary>
/// Runs queries in an SQLite database. The queries run on dedicated threads, because even the asynchronous methods of Microsoft.Data.Sqlite block. Each thread
/// has its own connection to the file.
/// </summary>
internal sealed class SqliteDatabase : ISqlDatabase
{
    private readonly WorkerThreads<SqliteJob> _workers;
    private readonly string _path;
    private readonly TimeSpan _timeout;
    private readonly TimeProvider _time;

    public SqliteDatabase(SqlDirectoryOptions options, TimeProvider time)
    {
        (_path, _timeout, _time) = (Path.GetFullPath(options.Path), options.Timeout, time);
        _workers = new WorkerThreads<SqliteJob>("sqlite", options.Connections, Math.Max(1, options.Waiting), Work);
    }

    public string Name => $"SQLite '{_path}'";

    public async Task<SqlAnswer> AskAsync(SqlQuery query, SqlArguments arguments, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var job = new SqliteJob(query, arguments);
        if (!_workers.TryAdd(job))
        {
            return SqlAnswer.Of(new SqlFault($"{Name}: too many queries are waiting for a thread", IsOfQuestion: true));
        }

        try
        {
            return await job.Answer.WaitAsync(_timeout, _time, cancellationToken);
        }
        catch (TimeoutException)
        {
            return SqlAnswer.Of(new SqlFault($"{Name}: no answer to {query.Name} within {_timeout.TotalSeconds:0.###} s (is it locked by a writer?)"));
        }
        finally
        {
            job.Abandon();
        }
    }

    public ValueTask DisposeAsync() => _workers.DisposeAsync();

    private void Work(IEnumerable<SqliteJob> queue)
    {
        using var session = new SqliteSession(_path, Name, _timeout);
        foreach (var job in queue)
        {
            if (!job.IsAbandoned)
            {
                job.Complete(session.Answer(job));
            }
        }
    }
}
