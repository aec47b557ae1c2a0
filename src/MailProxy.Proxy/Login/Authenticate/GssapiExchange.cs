using System.Net.Security;

namespace MailProxy.Proxy.Login.Authenticate;

/// <summary>
/// The server side of the SASL mechanism GSSAPI (RFC 4752): the client presents a Kerberos ticket. No security layer is offered, because TLS protects the
/// session.
/// </summary>
internal static class GssapiExchange
{
    public const string Mechanism = "GSSAPI";

    // The bit for "no security layer". The offer of security layers has four octets: a bit mask, and three octets for the maximum buffer size (RFC 4752 3.3).
    private const byte NoLayer = 1;

    public static async ValueTask<(LoginAttempt? Attempt, SaslExchange.Refusal Refusal)> RunAsync(
        SaslExchange exchange, DialogueSettings settings, byte[]? initialResponse, CancellationToken cancellationToken)
    {
        var (ticket, refusal) = await exchange.StepAsync("", initialResponse, cancellationToken);
        if (ticket is not { Length: > 0 })
        {
            return (null, ticket is null ? refusal : SaslExchange.Refusal.Malformed);
        }

        // The Kerberos library reads the keytab and writes its replay cache file. The library is called on the thread pool, so that this I/O does not block the
        // session's thread.
        using var context = new NegotiateAuthentication(new NegotiateAuthenticationServerOptions { Package = "Kerberos" });
        var (proof, fault) = await Task.Run(() => Accept(context, ticket), CancellationToken.None);
        await settings.Session.Connection.ReturnHomeAsync();
        if (fault is not null)
        {
            return (new LoginAttempt("", "", new Secret([]), Mechanism) { Fault = fault }, default);
        }

        // If the client asked for mutual authentication, the proxy sends its own proof. The client answers with an empty response.
        if (proof is { Length: > 0 } && await exchange.StepAsync(Convert.ToBase64String(proof), null, cancellationToken) is (null, var left))
        {
            return (null, left);
        }

        var (offer, choice) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
        _ = context.Wrap([NoLayer, 0, 0, 0], offer, requestEncryption: false, out _);
        (var wrapped, refusal) = await exchange.StepAsync(Convert.ToBase64String(offer.WrittenSpan), null, cancellationToken);
        if (wrapped is null)
        {
            return (null, refusal);
        }

        var wanted = "";
        return context.Unwrap(wrapped, choice, out _) == NegotiateAuthenticationStatusCode.Completed && choice.WrittenSpan is [NoLayer, _, _, _, .. var name]
            && (name.IsEmpty || CredentialText.TryName(name.ToArray(), out wanted))
            ? (Attempt(context.RemoteIdentity.Name ?? "", wanted, settings.Offers.Mechanisms.Kerberos!), default)
            : (null, SaslExchange.Refusal.Malformed);
    }

    private static (byte[]? Proof, FailureReport? Fault) Accept(NegotiateAuthentication context, byte[] ticket)
    {
        var proof = context.GetOutgoingBlob(ticket, out var status);
        return (proof, status == NegotiateAuthenticationStatusCode.Completed && context.Package == "Kerberos" ? null : KerberosFault.Of(ticket));
    }

    private static LoginAttempt Attempt(string principal, string wanted, KerberosAcceptor kerberos)
    {
        if (!CredentialText.TryName(Encoding.UTF8.GetBytes(principal), out _))
        {
            return Refused("", "the Kerberos principal is too long, or has control characters");
        }

        if (kerberos.UserOf(principal) is not { } user)
        {
            return Refused(principal, $"{principal} is no person of a realm in Authentication:Kerberos:Realms");
        }

        // Mail programs send their account name as the authorization identity. This name may be just the Kerberos principal, e.g. alice@EXAMPLE.ORG or alice.
        // In that case the client is not asking to act as another user.
        var isOwn = wanted.Equals(principal, StringComparison.OrdinalIgnoreCase) || wanted.Equals(principal.Split('@')[0], StringComparison.OrdinalIgnoreCase);
        return new LoginAttempt(user, isOwn ? "" : wanted, new Secret([]), Mechanism) { Proof = new VerifiedProof("Kerberos ticket") };
    }

    private static LoginAttempt Refused(string name, string detail) =>
        new(name, "", new Secret([]), Mechanism) { Fault = new FailureReport(ProxyFailure.BadCredentials, detail, null, null) };
}
