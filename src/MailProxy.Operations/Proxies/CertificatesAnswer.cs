namespace MailProxy.Operations.Proxies;

/// <summary>What each proxy serves to mail programs.</summary>
public sealed record CertificatesAnswer(IReadOnlyList<AdminCertificates> Proxies, IReadOnlyList<UnansweredProxy> Unanswered) : Answer
{
    internal override IReadOnlyList<UnansweredProxy> Silent => Unanswered;

    internal static string Time(DateTimeOffset time) => time.ToString("u", CultureInfo.InvariantCulture);

    internal override string ToText()
    {
        var table = new TextTable("NODE", "SERVED FOR", "KEY", "VALID UNTIL", "ISSUER", "SOURCE", "PROBLEM");
        var notes = new List<string>();
        foreach (var (node, certificates, acme) in Proxies)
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

        return string.Join('\n', notes.Select(ControlCharacters.Escape).Prepend(table.ToString()));
    }
}
