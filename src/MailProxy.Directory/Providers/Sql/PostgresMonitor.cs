namespace MailProxy.Directory.Providers.Sql;

/// <summary>
/// Watches the health of one PostgreSQL server. After a failure, logins use the other servers. This server is used again when it has answered a test query. If
/// all servers have failed, logins try this server without waiting for the test.
/// </summary>
internal sealed class PostgresMonitor(PostgresHost host, SqlQuery probe, TimeSpan patience, ILogger logger, TimeProvider time) : IAsyncDisposable
{
    /// <summary>The pause before the first test query after a failure. A restart of the server takes a second or two.</summary>
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(250);

    /// <summary>The longest pause between two test queries. A server that has recovered can stay unused for this long.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(10);

    private readonly CancellationTokenSource _stopping = new();
    private readonly Lock _gate = new();
    private Task _return = Task.CompletedTask;
    private volatile string? _problem;

    public PostgresHost Host => host;

    /// <summary>The reason why the last query failed, or null if it succeeded.</summary>
    public string? Problem => _problem;

    public void Restore()
    {
        if (_problem is not null && Interlocked.Exchange(ref _problem, null) is not null)
        {
            SqlDirectoryLog.Back(logger, host.Name);
        }
    }

    /// <summary>Records a failure, and begins to send test queries in the background.</summary>
    public void PutAside(string problem)
    {
        if (Interlocked.Exchange(ref _problem, problem) is null)
        {
            SqlDirectoryLog.PutAside(logger, host.Name, problem);
        }

        lock (_gate)
        {
            if (_return.IsCompleted && !_stopping.IsCancellationRequested)
            {
                _return = Task.Run(AwaitReturnAsync, CancellationToken.None);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _return;
        await host.DisposeAsync();
        _stopping.Dispose();
    }

    private async Task AwaitReturnAsync()
    {
        try
        {
            for (var failures = 0; _problem is not null; failures++)
            {
                await Task.Delay(Backoff.After(failures, FirstPause, LongestPause, Random.Shared.NextDouble()), time, _stopping.Token);
                var reply = await host.AskAsync(probe, SqlArguments.Probe, isPicky: false, patience, _stopping.Token);
                if (reply.Kind != PostgresReplyKind.IsAway)
                {
                    Restore();
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The node is shutting down.
        }
    }
}
