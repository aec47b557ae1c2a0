namespace MailProxy.Transport.Tls;

/// <summary>
/// Selects certificates by the host name in the ClientHello (SNI). A name can have two certificates, one with an RSA key and one with an ECDSA key. If a name
/// has several certificates with the same key type, the first is used.
/// </summary>
/// <typeparam name="T">The type that the TLS library uses for the certificates of one name.</typeparam>
internal sealed class CertificateTable<T>
{
    // A node may have thousands of certificates, so each is prepared when the first client asks for it.
    private readonly Dictionary<string, Lazy<T>> _byName = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Creates the table. The settings must have at least one certificate.</summary>
    public CertificateTable(TlsServerSettings settings, Func<IReadOnlyList<X509Certificate2>, T> make)
    {
        if (settings.Certificates.Count == 0)
        {
            throw new ArgumentException("TLS needs at least one certificate.", nameof(settings));
        }

        var made = new Dictionary<(X509Certificate2, X509Certificate2), Lazy<T>>();
        var names = settings.Certificates.SelectMany(CertificateNames.DnsNamesOf, (certificate, name) => (Certificate: certificate, Name: name));
        foreach (var name in names.GroupBy(entry => entry.Name, entry => entry.Certificate, StringComparer.OrdinalIgnoreCase))
        {
            X509Certificate2[] own = [.. name.DistinctBy(certificate => certificate.GetKeyAlgorithm())];
            made.TryAdd((own[0], own[^1]), new Lazy<T>(() => make(own)));
            _byName[name.Key] = made[(own[0], own[^1])];
        }

        Default = _byName[CertificateNames.DnsNamesOf(settings.Certificates[0])[0]].Value;
    }

    /// <summary>The certificates for clients that request no host name or an unknown one.</summary>
    public T Default { get; }

    /// <summary>Returns the certificates for a host name, or the default ones if the host name is null.</summary>
    public T Pick(string? serverName)
    {
        if (serverName is null)
        {
            return Default;
        }

        if (_byName.TryGetValue(serverName, out var exact))
        {
            return exact.Value;
        }

        // A wildcard stands for exactly one label, the first (RFC 6125 6.4.3).
        var dot = serverName.IndexOf('.', StringComparison.Ordinal);
        return dot > 0 && _byName.TryGetValue(string.Concat("*", serverName.AsSpan(dot)), out var wildcard) ? wildcard.Value : Default;
    }
}
