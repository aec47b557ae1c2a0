namespace MailProxy.Moves.Jobs;

/// <summary>Keeps the records of jobs in Consul. Every member throws <see cref="MoveException"/> if Consul refuses or does not answer.</summary>
internal sealed class JobLedger(RetryingConsul consul) : IDisposable
{
    // Older records of jobs that have ended are deleted when a job begins.
    private const int KeptJobs = 50;

    /// <exception cref="ConsulException">The address of Consul is not valid.</exception>
    public JobLedger(ConsulOptions options, TimeProvider time)
        : this(new RetryingConsul(options, time))
    {
    }

    /// <summary>The rule that a token needs to record, stop and take up jobs.</summary>
    public string Rule => $"key_prefix \"{consul.Keys.Jobs}\" {{ policy = \"write\" }}";

    /// <summary>Lists every job that can be read, the newest first.</summary>
    public async Task<IReadOnlyList<JobListing>> ListAsync(CancellationToken stop) =>
        [.. (await consul.ListAsync(consul.Keys.Jobs, stop)).Select(Read).OfType<JobListing>().OrderByDescending(listing => listing.Job.Started)];

    public async Task<JobListing?> FindAsync(string id, CancellationToken stop) =>
        ConsulKeys.IdProblem(id) is null && await consul.GetAsync(consul.Keys.Job(id), stop) is { } pair ? Read(pair) : null;

    /// <summary>Finds out whether the token may write jobs, by deleting a key that no job can have.</summary>
    public async Task<bool> MayWriteAsync(CancellationToken stop)
    {
        try
        {
            await consul.RunAsync(() => consul.Client.Kv.DeleteAsync(consul.Keys.Job("-"), stop), stop);
            return true;
        }
        catch (MoveException refusal) when (refusal.InnerException is ConsulException { Fault: ConsulFault.Denied })
        {
            return false;
        }
    }

    /// <summary>Writes and locks the record of a new job.</summary>
    public async Task<JobHandle> BeginAsync(JobRecord job, CancellationToken stop)
    {
        var ended = (await ListAsync(stop)).Where(listing => listing.Job.State is JobStates.Done or JobStates.Failed or JobStates.Stopped);
        foreach (var old in ended.Skip(KeptJobs))
        {
            await consul.RunAsync(() => consul.Client.Kv.DeleteAsync(consul.Keys.JobStop(old.Job.Id), stop), stop);
            await consul.RunAsync(() => consul.Client.Kv.DeleteCasAsync(consul.Keys.Job(old.Job.Id), old.Index, stop), stop);
        }

        return await LockAsync(job, null, stop) ?? throw new MoveException($"Consul did not lock {consul.Keys.Job(job.Id)}. Nothing was changed.");
    }

    /// <summary>Locks a job that no node runs. Returns null if the record has changed since it was listed.</summary>
    public Task<JobHandle?> TakeAsync(JobListing listing, CancellationToken stop) => LockAsync(listing.Job, listing.Index, stop);

    public Task AskToStopAsync(string id, string who, CancellationToken stop) =>
        consul.RunAsync(() => consul.Client.Kv.PutAsync(consul.Keys.JobStop(id), System.Text.Encoding.UTF8.GetBytes(who), stop), stop);

    public void Dispose() => consul.Dispose();

    internal static byte[] Write(JobRecord job) => JsonSerializer.SerializeToUtf8Bytes(job, MovesJson.Default.JobRecord);

    private async Task<JobHandle?> LockAsync(JobRecord job, ulong? index, CancellationToken stop)
    {
        var wanted = new WantedLock(consul.Keys.Job(job.Id), Write(job), $"mailproxy job {job.Id}") { Index = index };
        return await LockedKey.TryTakeAsync(consul, wanted, stop) is { } locked ? new JobHandle(consul, job, locked) : null;
    }

    private JobListing? Read(KvPair pair)
    {
        try
        {
            return JsonSerializer.Deserialize(pair.Value ?? [], MovesJson.Default.JobRecord)
                is { Command: not null, Parameters: not null, Operator: not null, State: not null, Node: not null, Last: not null } job
                && pair.Key == consul.Keys.Job(job.Id) ? new JobListing(job, pair.Session is not null, pair.ModifyIndex) : null;
        }
        catch (JsonException)
        {
            // This is a request to stop a job, or a key that was written by hand.
            return null;
        }
    }
}
