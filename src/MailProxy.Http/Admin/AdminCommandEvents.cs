namespace MailProxy.Http.Admin;

/// <summary>
/// The events in the answer to <c>POST /api/v1/commands</c>. The data of <see cref="Out"/> and <see cref="Error"/> is a JSON string, and the data of
/// <see cref="Exit"/> is the exit code.
/// </summary>
public static class AdminCommandEvents
{
    public const string Out = "out";

    public const string Error = "error";

    public const string Exit = "exit";
}
