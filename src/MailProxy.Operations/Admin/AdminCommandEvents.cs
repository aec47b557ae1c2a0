namespace MailProxy.Operations.Admin;

/// <summary>
/// The events in the answer to <c>POST /api/v1/commands</c>. The data of <see cref="Out"/> and <see cref="Error"/> is a JSON string, and the data of
/// <see cref="Exit"/> is the exit code.
/// </summary>
public static class AdminCommandEvents
{
    public const string Out = "out";

    public const string Error = "error";

    /// <summary>Only with <see cref="AdminCommand.FollowsJob"/>: the command is a job, which the data describes.</summary>
    public const string Job = "job";

    /// <summary>The same: the job goes on without this node, so the exit code that follows is not the job's.</summary>
    public const string Handover = "handover";

    public const string Exit = "exit";
}
