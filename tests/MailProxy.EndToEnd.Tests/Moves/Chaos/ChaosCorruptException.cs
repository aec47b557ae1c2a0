namespace MailProxy.EndToEnd.Tests.Moves.Chaos;

/// <summary>A server sent something that violates the protocol.</summary>
internal sealed class ChaosCorruptException(string message) : Exception(message);
