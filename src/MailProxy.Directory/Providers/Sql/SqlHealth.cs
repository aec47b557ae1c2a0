namespace MailProxy.Directory.Providers.Sql;

/// <summary>
/// Watches the health of the database. After a failure, test queries run in the background until the database works again. They use exponential backoff with
/// jitter, so that the proxies do not all test the database at the same time.
/// </summary>
internal sealed class SqlHealth(string database, Func<CancellationToken, Task<SqlFault?>> probe, ILogger logger, TimeProvider time) : IAsyncDisposable
{
    /// <summary>The pause before the first test query after a failure. A restart of the database takes a second or two.</summary>
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(250);

    /// <summary>The longest pause between two test queries. If nobody logs in, it may take this long to notice that the database works again.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(10);

    private readonly CancellationTokenSource _stopping = new();
    private readonly SemaphoreSlim _failed = new(0, 1);
    private volatile string? _problem = "not started yet";
    private readonly Lock _gate = new();
    private bool _toldFailure;
    private Task _loop = Task.CompletedTask;

    /// <summary>The reason why the last query failed, as one sentence, or null if it succeeded.</summary>
    public string? Problem => _problem;

    /// <summary>Sends the first test query. The method never throws.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        try
        {
            Report(await probe(cancellationToken));
        }
        catch (OperationCanceledException)
        {
            Report(new SqlFault($"{database}: has not been asked yet"));
        }

        _loop = Task.Run(LoopAsync, CancellationToken.None);
    }

    /// <summary>Records the result of a query: a fault, or null if the query succeeded.</summary>
    public void Report(SqlFault? fault)
    {
        if (fault is null && _problem is null)
        {
            return;
        }

        if (fault?.IsOfQuestion == true)
        {
            SqlDirectoryLog.QuestionFailed(logger, fault.Text);
            return;
        }

        // The lock makes sure that a test query follows each failure, even if several queries end at the same time.
        lock (_gate)
        {
            var isNews = fault is not null && !_toldFailure;
            var isRecovery = fault is null && _problem is not null;
            (_problem, _toldFailure) = (fault?.Text, fault is not null);
            if (isNews)
            {
                SqlDirectoryLog.Failed(logger, fault!.Text);
                Wake();
            }
            else if (isRecovery)
            {
                SqlDirectoryLog.Answers(logger, database);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _loop;
        _problem = $"{database}: stopped";
    }

    private void Wake()
    {
        try
        {
            _failed.Release();
        }
        catch (SemaphoreFullException)
        {
            // A test query has already been requested.
        }
    }

    private async Task LoopAsync()
    {
        try
        {
            while (true)
            {
                await _failed.WaitAsync(_stopping.Token);
                for (var failures = 0; _problem is not null; failures++)
                {
                    await Task.Delay(Backoff.After(failures, FirstPause, LongestPause, Random.Shared.NextDouble()), time, _stopping.Token);
                    Report(await probe(_stopping.Token));
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The node is shutting down.
        }
    }
}
