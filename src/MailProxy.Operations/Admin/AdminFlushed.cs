namespace MailProxy.Operations.Admin;

/// <summary>The answer to <c>POST /v1/flush</c>.</summary>
/// <param name="Forgotten">Number of deleted answers of the directory.</param>
public sealed record AdminFlushed(string Node, int Forgotten);
