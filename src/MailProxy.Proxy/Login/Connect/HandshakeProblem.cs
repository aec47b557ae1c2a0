namespace MailProxy.Proxy.Login.Connect;

internal static class HandshakeProblem
{
    /// <summary>Returns the failure of a handshake, or null if the handshake succeeded.</summary>
    public static FailureReport? ReportOf(ConnectionContext store, TlsOutcome outcome)
    {
        if (outcome == TlsOutcome.Done)
        {
            return null;
        }

        var cause = outcome == TlsOutcome.CertificateRejected ? FailureCause.StoreCertificate : FailureCause.Other;
        return new FailureReport(ProxyFailure.StoreTlsFailed, Of(store, outcome), null) { Cause = cause };
    }

    /// <param name="store">The connection to the store, which must not be disposed yet.</param>
    public static string Of(ConnectionContext store, TlsOutcome outcome) => outcome switch
    {
        TlsOutcome.BytesBehindUpgrade => "TLS failed: it sent more after its answer to STARTTLS, without TLS",
        _ when store.Tls() is { Problem: { Length: > 0 } problem } => $"TLS failed: {problem}",
        TlsOutcome.Aborted => "TLS failed: the handshake took too long",
        _ => "TLS failed",
    };
}
