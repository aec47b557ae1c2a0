namespace MailProxy.Operations.Import;

/// <param name="Notes">One sentence for each Dovecot Director setting that MailProxy lacks. Each sentence gives the line numbers of the setting.</param>
public sealed record DirectorFile(IReadOnlyList<ImportedServer> Servers, IReadOnlyList<string> Notes, IReadOnlyList<string> Errors);
