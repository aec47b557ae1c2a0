namespace MailProxy.EndToEnd.Tests.Moves.Chaos;

/// <summary>The server sent BYE.</summary>
internal sealed class ChaosByeException(string text) : Exception(text);
