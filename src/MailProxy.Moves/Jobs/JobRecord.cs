namespace MailProxy.Moves.Jobs;

/// <summary>A job, stored in the Consul key <c>mailproxy/jobs/ID</c>. The node that has locked this key runs the job.</summary>
/// <param name="Command">The operation, such as <c>stores drain</c>.</param>
/// <param name="Parameters">The operation's parameters by name, without those that have their default.</param>
/// <param name="State">One of <see cref="JobStates"/>.</param>
/// <param name="Node">The node that ran the job last.</param>
/// <param name="Seen">When that node last wrote the record.</param>
/// <param name="Last">The job's latest report, or the reason for its state.</param>
internal sealed record JobRecord(
    string Id, string Command, IReadOnlyDictionary<string, string> Parameters, string Operator, DateTimeOffset Started, string State, string Node,
    DateTimeOffset Seen, string Last)
{
    /// <summary>When the job last got further. Null in the records of older versions.</summary>
    public DateTimeOffset? Advanced { get; init; }

    /// <summary>Null unless the job moves many users, and also while it still lists them.</summary>
    public BulkMoveProgress? Progress { get; init; }

    /// <summary>The JSON of the last report of a job that is done or has failed. Null if that is large, or only an error.</summary>
    public JsonElement? Result { get; init; }

    /// <summary>The files in which the job has set mail aside, or null if there are none.</summary>
    public IReadOnlyList<SetAsideFile>? SetAsideFiles { get; init; }

    /// <summary>Returns the name that the job writes into its plan and its moves. A node that takes the job up finds them by this name.</summary>
    public string Driver() => $"{Operator} (job {Id})";
}

/// <param name="IsDriven">True if a node runs the job. After that node has died, this stays true for up to 30 s.</param>
internal sealed record JobListing(JobRecord Job, bool IsDriven, ulong Index)
{
    public bool IsInterrupted => Job.State == JobStates.Running && !IsDriven;
}
