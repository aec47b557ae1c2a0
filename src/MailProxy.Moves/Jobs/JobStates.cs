namespace MailProxy.Moves.Jobs;

internal static class JobStates
{
    public const string Running = "running";
    public const string Done = "done";
    public const string Failed = "failed";
    public const string Stopped = "stopped";
    public const string NeedsOperator = "needs-operator";
}
