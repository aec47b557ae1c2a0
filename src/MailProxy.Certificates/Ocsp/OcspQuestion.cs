using System.Security.Cryptography.X509Certificates;
using Org.BouncyCastle.Asn1.X509;
using Org.BouncyCastle.Ocsp;
using Org.BouncyCastle.Security;
using BouncyCertificate = Org.BouncyCastle.X509.X509Certificate;

namespace MailProxy.Certificates.Ocsp;

/// <summary>Builds an OCSP request, which asks a CA whether it has revoked a certificate, and validates the response (RFC 6960).</summary>
internal sealed class OcspQuestion
{
    // The clock of the CA may be a little ahead of ours.
    private static readonly TimeSpan ClockSkew = TimeSpan.FromMinutes(5);

    // The lifetime that is assumed for a response without nextUpdate.
    private static readonly TimeSpan UsualLifetime = TimeSpan.FromHours(2);

    private readonly BouncyCertificate _issuer;
    private readonly CertificateID _id;

    public OcspQuestion(X509Certificate2 certificate, X509Certificate2 issuer)
    {
        _issuer = new BouncyCertificate(issuer.RawData);

        // SHA-1 is used because responders must support it (RFC 5019 2.1.1). The hash only identifies the issuer.
        _id = new CertificateID(CertificateID.DigestSha1, _issuer, new BouncyCertificate(certificate.RawData).SerialNumber);
    }

    public byte[] Encode()
    {
        var request = new OcspReqGenerator();
        request.AddRequest(_id);
        return request.Generate().GetEncoded();
    }

    /// <summary>Checks that clients will accept an OCSP response. A client aborts the handshake if the stapled response is invalid.</summary>
    public OcspVerdict Judge(byte[] answer, DateTimeOffset now)
    {
        try
        {
            var response = new OcspResp(answer);
            return response is { Status: OcspRespStatus.Successful } && response.GetResponseObject() is BasicOcspResp basic
                ? Judge(basic, now.UtcDateTime)
                : new OcspVerdict($"it refused the question (status {response.Status})");
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // Bouncy Castle throws many kinds of exceptions for invalid data.
            return new OcspVerdict("its answer is not valid OCSP");
        }
    }

    private OcspVerdict Judge(BasicOcspResp answer, DateTime now)
    {
        // The response must be signed by the CA itself, or by a responder to which the CA has issued a certificate for OCSP signing (RFC 6960 4.2.2.2).
        var responders = answer.GetCerts().Where(responder =>
            responder.IsValid(now) && responder.GetExtendedKeyUsage()?.Contains(KeyPurposeID.id_kp_OCSPSigning) == true && IsSignedByIssuer(responder));
        if (!responders.Append(_issuer).Any(signer => answer.Verify(signer.GetPublicKey())))
        {
            return new OcspVerdict("its answer is not signed by the certificate's CA");
        }

        var own = Array.Find(answer.Responses, one => one.GetCertID().SerialNumber.Equals(_id.SerialNumber) && one.GetCertID().MatchesIssuer(_issuer));
        var end = own?.NextUpdate ?? now + UsualLifetime;
        return own is null ? new OcspVerdict("its answer is about another certificate")
            : own.GetCertStatus() is RevokedStatus ? new OcspVerdict("the certificate is revoked", IsRevoked: true)
            : own.GetCertStatus() is not null ? new OcspVerdict("it does not know the certificate")
            : own.ThisUpdate > now + ClockSkew || end <= now ? new OcspVerdict("its answer is not valid now, by this machine's clock")
            : new OcspVerdict(null, new DateTimeOffset(end, TimeSpan.Zero));
    }

    private bool IsSignedByIssuer(BouncyCertificate responder)
    {
        try
        {
            return responder.IsSignatureValid(_issuer.GetPublicKey());
        }
        catch (GeneralSecurityException)
        {
            return false;
        }
    }
}

/// <param name="Problem">Why the response cannot be sent to clients, as a phrase such as "its answer is not valid OCSP". Null if the response is good.</param>
/// <param name="End">The time at which a valid response expires.</param>
internal sealed record OcspVerdict(string? Problem, DateTimeOffset End = default, bool IsRevoked = false);
