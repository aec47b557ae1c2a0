namespace MailProxy.Proxy.Login.Authenticate;

/// <summary>
/// The server side of the SASL mechanism EXTERNAL (RFC 4422 A). The client's certificate names the user, and the client may ask to act as another user.
/// </summary>
internal static class ExternalExchange
{
    public static async ValueTask<(LoginAttempt? Attempt, SaslExchange.Refusal Refusal)> RunAsync(
        SaslExchange exchange, DialogueSettings settings, byte[]? initialResponse, CancellationToken cancellationToken)
    {
        var (message, refusal) = await exchange.StepAsync("", initialResponse, cancellationToken);
        var wanted = "";
        if (message is null || (message.Length > 0 && !CredentialText.TryName(message, out wanted)))
        {
            return (null, message is null ? refusal : SaslExchange.Refusal.Malformed);
        }

        // EXTERNAL is offered only to clients with a certificate. The certificate is checked again here, because it is the only proof of who the user is.
        if (settings.Session.Tls?.VerifiedPeerCertificate is not { } certificate)
        {
            return (null, SaslExchange.Refusal.UnknownMechanism);
        }

        // A certificate may contain several names, and the client may choose one of them. If the client does not choose, the certificate must contain exactly
        // one name.
        var names = CertificateUser.NamesOf(certificate, settings.CertificateName);
        var name = names.FirstOrDefault(one => one.Equals(wanted, StringComparison.OrdinalIgnoreCase)) ?? (names is [var single] ? single : null);
        return (new LoginAttempt(name ?? "", wanted, new Secret([]), "EXTERNAL")
        {
            Proof = new VerifiedProof("certificate"),
            Fault = name is not null ? null : new FailureReport(
                ProxyFailure.BadCredentials,
                $"the certificate of {certificate.Subject} holds {(names.Count == 0 ? "no" : "more than one")} {settings.CertificateName} name", null, null),
        }, default);
    }
}
