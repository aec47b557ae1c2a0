namespace MailProxy.Operations.Admin;

/// <summary>The answer to <c>POST /v1/sessions/kick</c>.</summary>
/// <param name="Sessions">Number of sessions that were told to end.</param>
public sealed record AdminKicked(string Node, int Sessions);
