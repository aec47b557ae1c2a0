namespace MailProxy.Store.Moves;

/// <summary>A running or finished pull, which copies a user's mail from another store.</summary>
internal sealed class PullJob(string move, TimeProvider time, CancellationToken stop) : IDisposable
{
    private readonly CancellationTokenSource _stop = CancellationTokenSource.CreateLinkedTokenSource(stop);
    private readonly TaskCompletionSource _done = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly long _begin = time.GetTimestamp();
    private PullProgress? _end;

    public string Move => move;

    /// <summary>
    /// The move's next pull copies only the records of deliveries made since this time. The time is in seconds since 1970, or 0 if no pull has succeeded yet.
    /// </summary>
    public long DeliveriesSince { get; set; }

    public PullCounts Counts { get; } = new();

    /// <summary>Completes when the pull ends or fails.</summary>
    public Task Done => _done.Task;

    public bool IsOver => Done.IsCompleted;

    public PullProgress Progress => Volatile.Read(ref _end) ?? Describe(PullPhase.Running, null, null);

    /// <summary>Starts the pull in the background.</summary>
    /// <param name="run">Copies the mail and returns the id of the hold, as <see cref="UserPull.RunAsync"/> does.</param>
    /// <param name="explain">Turns an exception into a sentence for the operator.</param>
    public void Start(Func<CancellationToken, Task<string?>> run, Func<Exception, string> explain) => _ = Task.Run(async () =>
    {
        try
        {
            var hold = await run(_stop.Token);
            Volatile.Write(ref _end, Describe(PullPhase.Done, hold, null));
        }
        catch (Exception exception)
        {
            Volatile.Write(ref _end, Describe(PullPhase.Failed, null, explain(exception)));
        }

        _done.SetResult();
    });

    /// <summary>Ends this job, because the pull could not begin.</summary>
    public void GiveUp() => _done.SetResult();

    /// <summary>Stops the pull. Mail that has already arrived is kept.</summary>
    public async Task CancelAsync()
    {
        await _stop.CancelAsync();
        await Done;
    }

    public void Dispose() => _stop.Dispose();

    private PullProgress Describe(PullPhase phase, string? hold, string? error) => new(
        move, phase, hold, Counts.Mailboxes, Counts.MailboxesTotal, Counts.Messages, Counts.Octets, Counts.Reused, Counts.Changed, Counts.Removed,
        time.GetElapsedTime(_begin).TotalSeconds, error, phase == PullPhase.Running || Counts.Damaged.IsEmpty ? null : [.. Counts.Damaged.Order()])
    {
        SetAside = Counts.SetAside.Count == 0 ? null : Counts.SetAside,
    };
}
