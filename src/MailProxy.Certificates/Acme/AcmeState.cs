using System.Security.Cryptography.X509Certificates;

namespace MailProxy.Certificates.Acme;

/// <summary>The state of one ACME certificate, which all proxies share.</summary>
internal sealed record AcmeState
{
    /// <summary>The key of the account at the CA, as PEM; null before the first order.</summary>
    public string? AccountKey { get; init; }

    /// <summary>The certificate, its intermediates and its key, as PEM; null before the first order has succeeded.</summary>
    public string? Pem { get; init; }

    /// <summary>When <see cref="Pem"/> came from the CA. Each certificate has a later time than the one before. Older versions of MailProxy leave it out.</summary>
    public DateTimeOffset? Received { get; init; }

    /// <summary>True if <see cref="Pem"/> was ordered early, because the CA had asked for that.</summary>
    public bool WasAdvised { get; init; }

    /// <summary>No proxy begins an order before this time, because another proxy is ordering, or because the last order failed.</summary>
    public DateTimeOffset NotBefore { get; init; }

    /// <summary>The proxy that is ordering; null if none is.</summary>
    public string? Orderer { get; init; }

    public IReadOnlyList<AcmeChallenge> Challenges { get; init; } = [];

    /// <summary>Only at the desk for customers' orders: the time at which the CA's rate limit will have forgotten all of them.</summary>
    public DateTimeOffset OrdersUsedUntil { get; init; }

    /// <summary>The number of orders that have failed in a row.</summary>
    public int Failures { get; init; }

    /// <summary>Why the last order failed; null if it succeeded.</summary>
    public string? Problem { get; init; }

    /// <summary>Returns null if there is no certificate yet.</summary>
    /// <exception cref="System.Security.Cryptography.CryptographicException"><see cref="Pem"/> has no certificate that matches its key.</exception>
    public ServerCertificate? Load()
    {
        if (Pem is null)
        {
            return null;
        }

        X509Certificate2Collection all = [];
        all.ImportFromPem(Pem);
        X509Certificate2Collection intermediates = [.. all.Skip(1)];
        using var own = X509Certificate2.CreateFromPem(Pem, Pem);
        return new ServerCertificate(new ChainedCertificate(own, intermediates), intermediates, "Acme");
    }

    // The ToString that the compiler generates for a record would reveal the private keys.
    public override string ToString() => "***";
}

/// <param name="Answer">The key authorization (RFC 8555 8.1).</param>
internal sealed record AcmeChallenge(string Name, string Token, string Answer);
