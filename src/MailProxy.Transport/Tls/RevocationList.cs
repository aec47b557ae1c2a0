using Org.BouncyCastle.X509;
using BigInteger = Org.BouncyCastle.Math.BigInteger;
using BouncyCertificate = Org.BouncyCastle.X509.X509Certificate;

namespace MailProxy.Transport.Tls;

/// <summary>A certificate revocation list (CRL, RFC 5280 5). Bouncy Castle reads it, because .NET can only download CRLs.</summary>
internal sealed class RevocationList
{
    private readonly X509Crl _list;
    private readonly HashSet<BigInteger> _serials;

    private RevocationList(X509Crl list)
    {
        _list = list;
        _serials = [.. list.GetRevokedCertificates()?.Select(entry => entry.SerialNumber) ?? []];
        (ThisUpdate, NextUpdate) = (list.ThisUpdate, list.NextUpdate ?? DateTime.MaxValue);

        // Delta CRLs and partial ones are marked by critical extensions (RFC 5280 5.2.4, 5.2.5).
        IsComplete = list.GetCriticalExtensionOids() is not { Count: > 0 };
    }

    /// <summary>When the CA has issued the list, in UTC.</summary>
    public DateTime ThisUpdate { get; }

    /// <summary>When the list expires, in UTC.</summary>
    public DateTime NextUpdate { get; }

    /// <summary>True if the list has all revoked certificates of its CA.</summary>
    public bool IsComplete { get; }

    /// <summary>Returns null if the octets are no CRL.</summary>
    public static RevocationList? Read(byte[] octets)
    {
        try
        {
            return new(new X509Crl(octets));
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // Bouncy Castle throws many kinds of exceptions for invalid data.
            return null;
        }
    }

    public bool IsSignedBy(X509Certificate2 authority)
    {
        try
        {
            var issuer = new BouncyCertificate(authority.RawData);
            return _list.IssuerDN.Equivalent(issuer.SubjectDN) && _list.IsSignatureValid(issuer.GetPublicKey());
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // The algorithm is unknown, or does not fit the key.
            return false;
        }
    }

    /// <param name="certificate">A certificate of the CA that has signed the list.</param>
    public bool Revokes(X509Certificate2 certificate) => _serials.Contains(new BigInteger(certificate.SerialNumberBytes.ToArray()));
}
