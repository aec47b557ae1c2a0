namespace MailProxy.Operations.Admin;

/// <summary>The body of every answer whose status is not 200.</summary>
/// <param name="Error">A text that says what went wrong, or how to correct the request.</param>
public sealed record AdminError(string Error);
