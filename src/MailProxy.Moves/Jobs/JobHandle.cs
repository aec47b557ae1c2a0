namespace MailProxy.Moves.Jobs;

/// <summary>The lock that lets only one node at a time run a job. Disposing this object releases the lock, but keeps the record.</summary>
internal sealed class JobHandle(RetryingConsul consul, JobRecord job, ConsulLease lease) : IAsyncDisposable
{
    public JobRecord Job { get; private set; } = job;

    /// <summary>Cancelled when this node loses its lock. Another node may then take the job up.</summary>
    public CancellationToken Lost => lease.Lost;

    /// <summary>Writes the record, if this node still has the lock. Returns false otherwise.</summary>
    public async Task<bool> WriteAsync(JobRecord changed, CancellationToken stop)
    {
        var key = consul.Keys.Job(changed.Id);
        TxnKvOperation[] steps =
        [
            new() { Verb = "check-session", Key = key, Session = lease.Id },
            new() { Verb = "lock", Key = key, Value = JobLedger.Write(changed), Session = lease.Id },
        ];
        var isWritten = (await consul.RunAsync(() => consul.Client.Txn.ApplyAsync(steps, stop), stop)).Errors is null or { Count: 0 };
        Job = changed;
        return isWritten;
    }

    /// <summary>Returns the operator who has asked to stop the job, or null.</summary>
    public async Task<string?> FindStopperAsync(CancellationToken stop) =>
        await consul.GetAsync(consul.Keys.JobStop(Job.Id), stop) is { } pair ? System.Text.Encoding.UTF8.GetString(pair.Value ?? []) : null;

    public ValueTask DisposeAsync() => lease.DisposeAsync();
}
