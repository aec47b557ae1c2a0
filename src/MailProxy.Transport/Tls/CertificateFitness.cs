namespace MailProxy.Transport.Tls;

/// <summary>
/// Finds faults in a certificate that would make a peer refuse it. The certificate's name and issuer are not checked, because only the peer can judge them.
/// </summary>
public static class CertificateFitness
{
    // The extended key usages, which say what a certificate may be used for (RFC 5280 4.2.1.12).
    internal const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";
    internal const string ClientAuthentication = "1.3.6.1.5.5.7.3.2";
    private const string AnyUsage = "2.5.29.37.0";

    // A handshake needs a key with at least one of these usages (RFC 5280 4.2.1.3).
    private const X509KeyUsageFlags Handshakes = X509KeyUsageFlags.DigitalSignature | X509KeyUsageFlags.KeyEncipherment | X509KeyUsageFlags.KeyAgreement;

    /// <summary>
    /// Returns the reason why peers will refuse the certificate, or null if none was found. The text is the rest of a sentence about the certificate, for
    /// example "expired ...", without a full stop.
    /// </summary>
    public static string? FindFault(X509Certificate2 certificate, CertificateUse use, DateTimeOffset now)
    {
        ArgumentNullException.ThrowIfNull(certificate);
        var (from, to) = (certificate.NotBefore.ToUniversalTime(), certificate.NotAfter.ToUniversalTime());
        if (to < now.UtcDateTime)
        {
            return DescribeEnd(certificate, now);
        }

        if (from > now.UtcDateTime)
        {
            return $"is not valid before {Text(from)}, by this machine's clock";
        }

        return use == CertificateUse.Authority ? null : FindUsageFault(certificate, use);
    }

    public static CertificateStage StageOf(X509Certificate2 certificate, DateTimeOffset now)
    {
        ArgumentNullException.ThrowIfNull(certificate);
        return StageOf(certificate.NotBefore.ToUniversalTime(), certificate.NotAfter.ToUniversalTime(), now);
    }

    internal static CertificateStage StageOf(DateTime from, DateTime to, DateTimeOffset now)
    {
        var left = to - now.UtcDateTime;
        return left < TimeSpan.Zero ? CertificateStage.Over
            : left > (to - from) / 4 || left > TimeSpan.FromDays(30) ? CertificateStage.Good
            : left > TimeSpan.FromDays(7) ? CertificateStage.Month
            : left > TimeSpan.FromDays(1) ? CertificateStage.Week
            : CertificateStage.Day;
    }

    /// <summary>Returns the rest of a sentence about the certificate, for example "ends in 6 days, at ...".</summary>
    public static string DescribeEnd(X509Certificate2 certificate, DateTimeOffset now)
    {
        ArgumentNullException.ThrowIfNull(certificate);
        var to = certificate.NotAfter.ToUniversalTime();
        return to < now.UtcDateTime ? $"expired at {Text(to)}, {Days(now.UtcDateTime - to)} ago" : $"ends in {Days(to - now.UtcDateTime)}, at {Text(to)}";
    }

    /// <summary>Returns the exception that refuses a new file because of a fault in its certificate, or null if there is no fault.</summary>
    public static CertificateFileException? RefusalOf(X509Certificate2 certificate, string file, CertificateUse use, DateTimeOffset now) =>
        FindFault(certificate, use, now) is not { } fault ? null : new CertificateFileException($"The certificate in '{file}' {fault}.")
        {
            UsableFrom = certificate.NotBefore.ToUniversalTime() > now.UtcDateTime ? certificate.NotBefore.ToUniversalTime() : null,
        };

    internal static string? FindUsageFault(X509Certificate2 certificate, CertificateUse use)
    {
        var (wanted, only) = use == CertificateUse.Server
            ? (ServerAuthentication, "may not be used by a server")
            : (ClientAuthentication, "may not be used by a client");
        var usages =
            certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>()
                .SelectMany(extension => extension.EnhancedKeyUsages.Cast<System.Security.Cryptography.Oid>()).ToList();
        if (usages.Count > 0 && !usages.Exists(usage => usage.Value == wanted || usage.Value == AnyUsage))
        {
            return $"{only}: its extended key usage is {string.Join(", ", usages.Select(NameOf))} only";
        }

        return certificate.Extensions.OfType<X509KeyUsageExtension>().FirstOrDefault() is { } keyUsage && (keyUsage.KeyUsages & Handshakes) == 0
            ? $"may not be used for TLS: its key usage is {keyUsage.KeyUsages} only"
            : null;
    }

    private static string NameOf(System.Security.Cryptography.Oid usage) => usage.Value switch
    {
        ServerAuthentication => "serverAuth",
        ClientAuthentication => "clientAuth",
        var other => other ?? "unknown",
    };

    internal static string Text(DateTime time) => time.ToString("u", CultureInfo.InvariantCulture);

    private static string Days(TimeSpan time)
    {
        var (number, unit) = time >= TimeSpan.FromDays(2) ? ((int)time.TotalDays, "days") : time >= TimeSpan.FromHours(2)
            ? ((int)time.TotalHours, "hours") : ((int)time.TotalMinutes, "minutes");
        return string.Create(CultureInfo.InvariantCulture, $"{number} {unit}");
    }
}

/// <summary>How close a certificate is to expiry. Each stage after <see cref="Good"/> is logged once.</summary>
public enum CertificateStage
{
    /// <summary>The certificate need not be renewed yet: more than 30 days, or more than a quarter of its lifetime, are left.</summary>
    Good,

    /// <summary>At most 30 days are left.</summary>
    Month,

    /// <summary>At most 7 days are left.</summary>
    Week,

    /// <summary>At most a day is left.</summary>
    Day,

    /// <summary>The certificate has expired.</summary>
    Over,
}

public enum CertificateUse
{
    /// <summary>The certificate is presented to clients.</summary>
    Server,

    /// <summary>The certificate is presented to servers that the proxy connects to.</summary>
    Client,

    /// <summary>The certificate is used to verify the certificates of peers.</summary>
    Authority,
}
