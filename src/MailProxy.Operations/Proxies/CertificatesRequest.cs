using MailProxy.Certificates;

namespace MailProxy.Operations.Proxies;

public sealed record CertificatesRequest : Request<CertificatesAnswer>;

public sealed record RenewRequest : Request<RenewAnswer>
{
    [Option("Make a new key even with Acme:KeepKey, for example because the key was compromised.")]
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
