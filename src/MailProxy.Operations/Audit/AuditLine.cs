namespace MailProxy.Operations.Audit;

/// <param name="Operator">It has <c>(own token)</c> if a token has proven the name. Otherwise the operator has given it.</param>
public sealed record AuditLine(DateTimeOffset Time, string Node, string Operator, string? Client, string Command, string Result)
{
    internal const string Search = "mail";

    /// <summary>Returns the line for somebody who may not learn whose mail was searched.</summary>
    internal AuditLine ForReader() => Command.Split(' ')[0] == Search ? this with { Command = Search } : this;
}
