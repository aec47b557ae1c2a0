namespace MailProxy.Operations.Admin;

/// <summary>The body of <c>POST /api/v1/commands</c>: an operator's command that the node runs.</summary>
/// <param name="Arguments">The command line without the program's name.</param>
/// <param name="Input">The lines that the command reads, such as a new password.</param>
/// <param name="Operator">The person who runs the command, as <c>name@machine</c>. The node logs this name, but cannot verify it.</param>
/// <param name="Zones">The operator's time zone, in forms such as <c>Europe/Berlin</c> and <c>+01:00</c>. The node takes the first that it knows.</param>
public sealed record AdminCommand(IReadOnlyList<string> Arguments, string Input = "", string Operator = "", IReadOnlyList<string>? Zones = null)
{
    /// <summary>True to get the events with which <see cref="RemoteCommand"/> follows a job to another node.</summary>
    public bool FollowsJob { get; init; }
}
