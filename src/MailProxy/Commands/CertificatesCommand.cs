namespace MailProxy.Commands;

/// <summary><c>mailproxy certificates</c>: lists what each proxy serves to mail programs. The exit code is 1 if a proxy did not answer.</summary>
internal static class CertificatesCommand
{
    public static Command Create() => OperatorCommand.WithProxies(
        new Command("certificates", "List the certificates that each proxy serves, or renew the one from ACME.") { CertificatesRenewCommand.Create() },
        async (_, nodes, isJson, stop) =>
        {
            var answers = await nodes.AskAsync(null, (client, at, token) => client.CertificatesAsync(at, token), stop);
            var told = answers.Select(answer => answer.Value).OfType<AdminCertificates>().ToList();
            return await OperatorCommand.TellAsync(
                answers, () => isJson ? OperatorCommand.Json(new { proxies = told, unanswered = OperatorCommand.Unanswered(answers) }) : Text(told));
        });

    public static string Time(DateTimeOffset time) => time.ToString("u", CultureInfo.InvariantCulture);

    private static string Text(IReadOnlyList<AdminCertificates> proxies)
    {
        var table = new TextTable("NODE", "SERVED FOR", "KEY", "VALID UNTIL", "ISSUER", "SOURCE", "PROBLEM");
        var notes = new List<string>();
        foreach (var (node, certificates, acme) in proxies)
        {
            foreach (var one in certificates)
            {
                var names = string.Join(", ", one.IsDefault ? [.. one.ServedFor, "(default)"] : one.ServedFor);
                table.Add(node, names.Length == 0 ? "(not served)" : names, one.KeyType, Time(one.NotAfter), one.Issuer, one.Source, one.Problem);
            }

            if (certificates.Count == 0)
            {
                notes.Add($"{node} has no certificate.");
            }

            if (acme is { Certificate: { } own, RenewAt: { } due })
            {
                notes.Add($"{node}: ACME renews at {Time(due)}. The key for DANE: TLSA 3 1 1 {own.KeyHash}");
            }

            if (acme?.Problem is { } problem)
            {
                notes.Add($"{node}: ACME: {problem}");
            }
        }

        return string.Join('\n', notes.Select(ControlCharacterEscaper.Escape).Prepend(table.ToString()));
    }
}
