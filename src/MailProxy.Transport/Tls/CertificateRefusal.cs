namespace MailProxy.Transport.Tls;

/// <summary>
/// Describes why a peer's certificate was refused. The text names the problem, and the certificate's subject and validity. In the text, "it" means the peer.
/// </summary>
internal static class CertificateRefusal
{
    public const string Missing = "it sent no certificate";
    public const string Unreadable = "its certificate cannot be read";

    // The maximum length of a name in the log, in characters. Names need a limit, because they may come from an untrusted certificate.
    private const int LongestName = 120;
    private const int MostNames = 4;

    /// <param name="flawed">The certificate with the problem, which is the peer's own or that of a CA.</param>
    /// <param name="host">The host name or IP address that the server's certificate should have; null if the peer is a client.</param>
    /// <param name="words">The TLS library's description of the problem, which is used only for <see cref="CertificateFlaw.Other"/>.</param>
    public static string Of(CertificateFlaw flaw, X509Certificate2 peer, X509Certificate2 flawed, string? host, string words)
    {
        try
        {
            var whose = peer.Equals(flawed) ? "its certificate" : "the certificate of its CA";
            var (text, shown) = flaw switch
            {
                CertificateFlaw.Expired => ($"{whose} has expired", flawed),
                CertificateFlaw.NotYetValid => ($"{whose} is not valid yet", flawed),
                CertificateFlaw.WrongName => ($"its certificate is for {NamesOf(peer)}, not for {host}", peer),
                CertificateFlaw.WrongUsage => ($"{whose} is not for {(host is null ? "clients" : "servers")} (extended key usage)", flawed),
                CertificateFlaw.UnknownAuthority => ($"its certificate is signed by an unknown CA, {Cut(flawed.Issuer)}", peer),
                CertificateFlaw.SelfSigned => ("its certificate is self-signed and not among the trusted ones", peer),
                CertificateFlaw.Revoked => ($"{whose} was revoked", flawed),
                _ => ($"{whose} was refused: {words}", flawed),
            };
            return string.Create(
                CultureInfo.InvariantCulture,
                $"{text} ({Cut(shown.Subject)}, valid from {shown.NotBefore.ToUniversalTime():yyyy-MM-dd} to {shown.NotAfter.ToUniversalTime():yyyy-MM-dd})");
        }
        catch (CryptographicException)
        {
            return Unreadable;
        }
    }

    private static string NamesOf(X509Certificate2 certificate)
    {
        var addresses =
            certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().SelectMany(extension => extension.EnumerateIPAddresses())
                .Select(address => address.ToString());
        string[] names = [.. CertificateNames.DnsNamesOf(certificate).Where(name => name.Length > 0).Concat(addresses)];
        return names.Length == 0 ? "no name" : string.Join(", ", names.Take(MostNames).Select(Cut)) + (names.Length > MostNames ? " ..." : "");
    }

    private static string Cut(string text) => text.Length <= LongestName ? text : $"{text.AsSpan(0, LongestName)}...";
}
