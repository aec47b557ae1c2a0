namespace MailProxy.Operations.Proxies;

public sealed record CertificatesRequest : Request<CertificatesAnswer>;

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

public sealed record RenewRequest : Request<RenewAnswer>
{
    [Option("Make a new key even with Acme:KeepKey, for example because the key was stolen.")]
    public bool NewKey { get; init; }
}

/// <summary>Good only if every proxy that uses ACME serves a new certificate.</summary>
public sealed record RenewAnswer(IReadOnlyList<Renewal> Proxies, IReadOnlyList<UnansweredProxy> Unanswered) : Answer
{
    internal override bool IsGood => Proxies.All(result => result.Problem is null);

    internal override IReadOnlyList<UnansweredProxy> Silent => Unanswered;

    internal override string ToText() => string.Join('\n', Proxies.Select(Text));

    private static string Text(Renewal result) => ControlCharacters.Escape(result.Certificate is { } own
        ? $"{result.Node} serves a new certificate for {string.Join(", ", own.Names)}, valid until {CertificatesAnswer.Time(own.NotAfter)}"
            + (result.Problem is null ? "." : $", but: {result.Problem}.")
        : $"{result.Node} has no new certificate: {result.Problem}.");
}

/// <param name="Certificate">The new certificate; null if the proxy has none.</param>
public sealed record Renewal(string Node, IReadOnlyList<string> Names, AdminCertificate? Certificate, string? Problem);
