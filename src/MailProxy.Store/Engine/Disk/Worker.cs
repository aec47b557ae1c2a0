namespace MailProxy.Store.Engine.Disk;

/// <summary>A background thread that runs slow work periodically. If the work fails, the next run tries again.</summary>
internal sealed class Worker : IDisposable
{
    private readonly WorkQueue<TaskCompletionSource> _rounds = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly Thread _thread;
    private readonly ITimer _timer;

    /// <param name="doing">A description of the work. It is used as the start of a log message.</param>
    public Worker(string name, string doing, Action<CancellationToken> work, TimeSpan interval, ILogger logger, TimeProvider time)
    {
        _thread = new Thread(() => Run(doing, work, logger)) { IsBackground = true, Name = name };
        _thread.Start();
        _timer = time.CreateTimer(_ => _rounds.TryAdd(new()), null, interval, interval);
    }

    /// <summary>Requests an immediate run. The task completes when the run is over, even if it has failed.</summary>
    public Task RunAsync()
    {
        var round = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        return _rounds.TryAdd(round) ? round.Task : Task.CompletedTask;
    }

    /// <summary>Runs the work one last time, and waits until it is done.</summary>
    public void Finish()
    {
        _rounds.TryAdd(new());
        _rounds.Complete();
        _thread.Join();
    }

    /// <summary>Cancels the current run, and waits until it has ended.</summary>
    public void Dispose()
    {
        _timer.Dispose();
        _rounds.Complete();
        _stop.Cancel();
        _thread.Join();
        _stop.Dispose();
    }

    private void Run(string doing, Action<CancellationToken> work, ILogger logger)
    {
        string? lastProblem = null;
        for (List<TaskCompletionSource> rounds = []; _rounds.Take(rounds, int.MaxValue); rounds.Clear())
        {
            try
            {
                work(_stop.Token);
                lastProblem = null;
            }
            catch (Exception error)
            {
                if (!_stop.IsCancellationRequested && error.Message != lastProblem)
                {
                    logger.LogWarning("{Doing} failed, and will be tried again: {Problem}", doing, error.Message);
                }

                lastProblem = error.Message;
            }

            rounds.ForEach(round => round.SetResult());
        }
    }
}
