namespace MailProxy.MoveApi;

/// <summary>The answer to <c>POST</c> and <c>GET /moves/users/{user}/pull</c>: the progress of a pull, which copies a user's mail from another store.</summary>
/// <param name="Phase">The state of the pull: none, running, done or failed.</param>
/// <param name="Hold">
/// The id of the hold during which the copy was completed. A hold is a pause in serving the user. The id is null while the pull runs. It stays null if the mail
/// may have changed during the pull, and another pull must then follow.
/// </param>
/// <param name="Mailboxes">The number of mailboxes that the pull has finished.</param>
/// <param name="MailboxesTotal">The number of the user's mailboxes at the source store.</param>
/// <param name="Messages">The number of messages that were fetched.</param>
/// <param name="Octets">The total size of the fetched messages in octets.</param>
/// <param name="Reused">The number of messages that were not fetched, because the copy already had their content.</param>
/// <param name="Changed">The number of copied messages whose flags have changed.</param>
/// <param name="Removed">The number of messages that were removed from the copy, because the source store had expunged them.</param>
/// <param name="Seconds">The duration of the pull in seconds, so far or until its end.</param>
/// <param name="Error">A text that says why the pull failed and what to do, or null if it has not failed.</param>
/// <param name="Damaged">At the end of a pull: a line for each damaged message, which the copy lacks. Null if there is none.</param>
public sealed record PullProgress(
    string Move,
    PullPhase Phase,
    string? Hold,
    int Mailboxes,
    int MailboxesTotal,
    long Messages,
    long Octets,
    long Reused,
    long Changed,
    long Removed,
    double Seconds,
    string? Error,
    IReadOnlyList<string>? Damaged = null)
{
    /// <summary>The files that this pull has set aside, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<SetAsideFile>? SetAside { get; init; }
}

public enum PullPhase
{
    /// <summary>This move has not begun a pull since the store last started. Messages that were copied before that start are still there.</summary>
    [JsonStringEnumMemberName("none")]
    None,

    [JsonStringEnumMemberName("running")]
    Running,

    /// <summary>The pull has ended, and everything that it copied is durable.</summary>
    [JsonStringEnumMemberName("done")]
    Done,

    /// <summary>The pull failed. All messages that have arrived are kept, and will not be fetched again.</summary>
    [JsonStringEnumMemberName("failed")]
    Failed,
}
