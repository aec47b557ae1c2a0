namespace MailProxy.Operations.Admin;

/// <summary>The answer to <c>POST /v1/unblock</c>.</summary>
/// <param name="Forgotten">Number of deleted records of wrong passwords; 0 if the user or address was not blocked.</param>
public sealed record AdminUnblocked(string Node, int Forgotten);
