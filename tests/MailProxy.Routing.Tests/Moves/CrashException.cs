namespace MailProxy.Routing.Tests.Moves;

/// <summary>Simulates the death of the move command at this point.</summary>
internal sealed class CrashException : Exception;
