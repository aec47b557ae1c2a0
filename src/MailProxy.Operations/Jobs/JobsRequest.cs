namespace MailProxy.Operations.Jobs;

public sealed record JobsRequest : Request<JobsAnswer>;

public sealed record JobsAnswer(IReadOnlyList<JobAnswer> Jobs) : Answer
{
    internal override string ToText()
    {
        var table = new TextTable("JOB", "STARTED", "OPERATOR", "NODE", "STATE", "COMMAND", "LAST");
        foreach (var job in Jobs)
        {
            table.Add(
                job.Id, job.Started.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture), job.Operator, job.Node, job.State, job.Command,
                job.Last.Split('\n')[0]);
        }

        return Jobs.Count == 0 ? "There are no jobs." : table.ToString();
    }
}

public sealed record FollowJobRequest : Request<Ended>
{
    [Argument("JOB", "The job's id, from mailproxy jobs.")]
    public required string Job { get; init; }

    /// <summary>True to get the reports of the job's own command.</summary>
    internal bool IsAsCommand { get; init; }
}

public sealed record StopJobRequest : Request<JobAnswer>
{
    [Argument("JOB", "The job's id, from mailproxy jobs.")]
    public required string Job { get; init; }
}
