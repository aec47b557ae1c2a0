namespace MailProxy.Store.Engine.Disk;

/// <summary>A thread that does some slow work from time to time. If the work fails, the next round tries again.</summary>
internal sealed class Worker : IDisposable
{
    private readonly WorkQueue<TaskCompletionSource> _rounds = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly Thread _thread;
    private readonly ITimer _timer;

    /// <param name="doing">What the work does, as the start of a sentence for the log.</param>
    public Worker(string name, string doing, Action<CancellationToken> work, TimeSpan interval, ILogger logger, TimeProvider time)
    {
        _thread = new Thread(() => Run(doing, work, logger)) { IsBackground = true, Name = name };
        _thread.Start();
        _timer = time.CreateTimer(_ => _rounds.TryAdd(new()), null, interval, interval);
    }

    /// <summary>Asks for a round at once. The task completes when the round is over, even if it has failed.</summary>
    public Task RunAsync()
    {
        var round = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        return _rounds.TryAdd(round) ? round.Task : Task.CompletedTask;
    }

    /// <summary>Runs a last round, and waits for its end.</summary>
    public void Finish()
    {
        _rounds.TryAdd(new());
        _rounds.Complete();
        _thread.Join();
    }

    /// <summary>Cancels the current round, and waits for its end.</summary>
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
