namespace MailProxy.Moves.Jobs;

/// <summary>The lock that lets only one node at a time run a job. Disposing this object releases the lock, but keeps the record.</summary>
internal sealed class JobHandle(RetryingConsul consul, JobRecord job, LockedKey locked) : IAsyncDisposable
{
    public JobRecord Job { get; private set; } = job;

    /// <summary>Cancelled when this node loses its lock. Another node may then take the job up.</summary>
    public CancellationToken Lost => locked.Lost;

    /// <summary>Writes the record, if this node still has the lock. Returns false otherwise.</summary>
    public async Task<bool> WriteAsync(JobRecord changed, CancellationToken stop)
    {
        var isWritten = await locked.WriteAsync(JobLedger.Write(changed), stop);
        Job = changed;
        return isWritten;
    }

    /// <summary>Returns the operator who has asked to stop the job, or null.</summary>
    public async Task<string?> FindStopperAsync(CancellationToken stop) =>
        await consul.GetAsync(consul.Keys.JobStop(Job.Id), stop) is { } pair ? System.Text.Encoding.UTF8.GetString(pair.Value ?? []) : null;

    public ValueTask DisposeAsync() => locked.DisposeAsync();
}
