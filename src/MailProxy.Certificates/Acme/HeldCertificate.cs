namespace MailProxy.Certificates.Acme;

/// <summary>The certificate that this proxy has from the CA, and the state that it came with.</summary>
internal sealed record HeldCertificate(AcmeState State, ServerCertificate Served, RenewalAdvice Advice)
{
    /// <summary>The time at which a third of the lifetime is left: 30 days, for a certificate of 90 days.</summary>
    public DateTimeOffset ByCalendar => End - (Lifetime / 3);

    /// <summary>The time that the CA asks for. It is at the latest when a sixth of the lifetime is left, so that failed orders can be repeated.</summary>
    public DateTimeOffset Due => Advice.RenewAt is { } advised ? new[] { advised, End - (Lifetime / 6) }.Min() : ByCalendar;

    private DateTimeOffset End => Served.Certificate.NotAfter.ToUniversalTime();

    private TimeSpan Lifetime => Served.Certificate.NotAfter - Served.Certificate.NotBefore;

    // Some CAs give all certificates of one day the same start. The start decides only for a state that has no time of receipt.
    public bool IsOlderThan(HeldCertificate other) => State.Received is { } own && other.State.Received is { } others
        ? own < others
        : Served.Certificate.NotBefore < other.Served.Certificate.NotBefore;
}
