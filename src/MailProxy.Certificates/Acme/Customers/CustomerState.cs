using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace MailProxy.Certificates.Acme.Customers;

/// <summary>What all proxies share about one customer's certificate. A proxy reads the certificate itself only when a client asks for it.</summary>
/// <param name="Customer">The domain, or the first name of a line in <c>Acme:CustomerFile</c>.</param>
internal sealed record CustomerState(string Customer)
{
    /// <summary>The certificate, its intermediates and its key; null before the first order has succeeded.</summary>
    public string? Pem { get; init; }

    /// <summary>The names in the certificate.</summary>
    public IReadOnlyList<string> Names { get; init; } = [];

    public DateTimeOffset ValidFrom { get; init; }

    public DateTimeOffset ValidUntil { get; init; }

    /// <summary>When the certificate came from the CA. Each one has a later time than the one before.</summary>
    public DateTimeOffset Received { get; init; }

    /// <summary>The number of orders that have failed in a row.</summary>
    public int Failures { get; init; }

    /// <summary>Why the last order failed; null if it succeeded.</summary>
    public string? Problem { get; init; }

    /// <summary>After a failure, no order begins before this time.</summary>
    public DateTimeOffset NotBefore { get; init; }

    /// <summary>True if the last order met one of the CA's rate limits. Its pause is then kept, even after a reload.</summary>
    public bool IsRateLimited { get; init; }

    /// <summary>Returns a number that is the same at all proxies, and spreads the customers evenly.</summary>
    public static ulong HashOf(string customer) => BitConverter.ToUInt64(SHA256.HashData(Encoding.UTF8.GetBytes(customer)));

    public bool IsValidAt(DateTimeOffset now) => Pem is not null && now <= ValidUntil;

    public CustomerState With(string pem, DateTimeOffset now)
    {
        using var issued = X509Certificate2.CreateFromPem(pem, pem);
        return new(Customer)
        {
            Pem = pem,
            Names = CertificateNames.DnsNamesOf(issued),
            ValidFrom = issued.NotBefore.ToUniversalTime(),
            ValidUntil = issued.NotAfter.ToUniversalTime(),
            Received = Received >= now ? Received.AddTicks(1) : now,
        };
    }

    // The ToString that the compiler generates for a record would reveal the private key.
    public override string ToString() => "***";
}
