namespace MailProxy.EndToEnd.Tests.Moves.Chaos;

/// <summary>A connection that ended in the middle of a line or a literal.</summary>
/// <param name="User">The connection's user.</param>
/// <param name="What">A description of the session and of how it ended.</param>
/// <param name="Proxy">The proxy's name.</param>
/// <param name="Began">When the client connected.</param>
/// <param name="Ended">When the client saw the end.</param>
internal sealed record TornResponse(string User, string What, string Proxy, double Began, double Ended);
