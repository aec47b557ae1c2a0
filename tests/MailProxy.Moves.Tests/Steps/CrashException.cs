namespace MailProxy.Moves.Tests.Steps;

/// <summary>Simulates the death of the move command at this point.</summary>
internal sealed class CrashException : Exception;
