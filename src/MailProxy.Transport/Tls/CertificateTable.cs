namespace MailProxy.Transport.Tls;

/// <summary>The certificates that <see cref="CertificateChoice"/> selects, prepared for a TLS library.</summary>
/// <typeparam name="T">The type that the TLS library uses for the certificates of one name.</typeparam>
internal sealed class CertificateTable<T>(TlsServerSettings settings, Func<IReadOnlyList<X509Certificate2>, T> make)
{
    private readonly CertificateChoice _choice = new(settings);

    // A node may have thousands of certificates, so each is prepared when the first client asks for it. The key has the certificates' thumbprints.
    private readonly ConcurrentDictionary<(string, string), Lazy<T>> _made = new();

    /// <summary>Returns the certificates for a host name, or the default ones if the host name is null.</summary>
    public T Pick(string? serverName, DateTimeOffset now)
    {
        var own = _choice.For(serverName, now);
        return _made.GetOrAdd((own[0].Thumbprint, own[^1].Thumbprint), static (_, given) => new Lazy<T>(() => given.make(given.own)), (make, own)).Value;
    }
}
