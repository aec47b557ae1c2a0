namespace MailProxy.EndToEnd.Tests.Moves.Chaos;

/// <summary>One run of a process, from its start until it is killed.</summary>
/// <param name="Output">The output of the process.</param>
/// <param name="Killed">The time when the process was seen dead, or null if it is still running.</param>
internal sealed record ChaosRun(string Output, double? Killed);
