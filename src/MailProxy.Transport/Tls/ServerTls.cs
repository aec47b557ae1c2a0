namespace MailProxy.Transport.Tls;

/// <summary>
/// The current TLS settings of listeners. After a reload, new handshakes use the new settings, and existing sessions keep the old ones. This class is
/// thread-safe.
/// </summary>
/// <param name="settings">The initial settings, which apply until <see cref="Replace"/> is called.</param>
/// <param name="time">The clock that decides which certificates are valid.</param>
public sealed class ServerTls(TlsServerSettings settings, TimeProvider time)
{
    private volatile Generation _generation = new(settings);

    public ServerTls(TlsServerSettings settings)
        : this(settings, TimeProvider.System)
    {
    }

    /// <summary>The settings for new handshakes. The object stays the same until a reload, because transports use it as a cache key.</summary>
    public TlsServerSettings Current => _generation.Settings;

    /// <summary>
    /// Returns the settings of <see cref="Current"/> with a single application protocol (ALPN), for example <c>imap</c>. The result is the same object until a
    /// reload.
    /// </summary>
    public TlsServerSettings For(string applicationProtocol) => _generation.For(applicationProtocol);

    /// <summary>
    /// Returns the certificate for the host name that a client asked for (SNI), with the intermediates. The host name may be null. This method is for servers
    /// that have their own SslStream.
    /// </summary>
    public SslStreamCertificateContext CertificateFor(string? serverName) => ServerTlsContext.Of(Current).Pick(serverName, time.GetUtcNow());

    /// <summary>
    /// Returns new options with the certificate for a host name, and with the allowed versions and ciphers. This method is for servers that have their own
    /// SslStream.
    /// </summary>
    public SslServerAuthenticationOptions OptionsFor(string? serverName) => ServerTlsContext.Of(Current).OptionsFor(serverName, time.GetUtcNow());

    public void Replace(TlsServerSettings next) => _generation = new(next);

    private sealed class Generation(TlsServerSettings settings)
    {
        private readonly ConcurrentDictionary<string, TlsServerSettings> _byProtocol = new(StringComparer.Ordinal);

        public TlsServerSettings Settings => settings;

        public TlsServerSettings For(string applicationProtocol) =>
            _byProtocol.GetOrAdd(applicationProtocol, static (name, all) => all with { ApplicationProtocols = [name] }, settings);
    }
}
