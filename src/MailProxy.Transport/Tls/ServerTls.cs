using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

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

    /// <summary>
    /// Returns the options for a connection of Kestrel. They ask for a client certificate only if <see cref="TlsServerSettings.RequireClientCertificate"/> is set.
    /// </summary>
    public SslServerAuthenticationOptions OptionsFor(string? serverName, ConnectionContext connection)
    {
        var settings = Current;
        var options = ServerTlsContext.Of(settings).OptionsFor(serverName, time.GetUtcNow());
        if (settings is { RequireClientCertificate: true, ClientAuthorities: not null })
        {
            ServerTlsContext.AskForCertificate(
                options, settings.ClientAuthorities, time.GetUtcNow(),
                (_, _, chain, errors) => errors == SslPolicyErrors.None && Admit(connection, chain!) is null);
        }

        return options;
    }

    /// <summary>
    /// Applies the CRLs to a connection of Kestrel. Returns why the client is refused. If it is not, the connection is aborted once its certificate is revoked.
    /// </summary>
    /// <param name="chain">The client's chain, which SslStream has verified.</param>
    public string? Admit(ConnectionContext connection, X509Chain chain)
    {
        ArgumentNullException.ThrowIfNull(connection);
        ArgumentNullException.ThrowIfNull(chain);
        if (Current.ClientTrust is not { } trust)
        {
            return null;
        }

        connection.Features.GetRequiredFeature<IConnectionCompleteFeature>().OnCompleted(
            _ =>
            {
                trust.Forget(connection);
                return Task.CompletedTask;
            },
            connection);
        return trust.Admit(connection, ClientTrust.CopyOf(chain), time.GetUtcNow());
    }

    public void Replace(TlsServerSettings next) => _generation = new(next);

    private sealed class Generation(TlsServerSettings settings)
    {
        private readonly ConcurrentDictionary<string, TlsServerSettings> _byProtocol = new(StringComparer.Ordinal);

        public TlsServerSettings Settings => settings;

        public TlsServerSettings For(string applicationProtocol) =>
            _byProtocol.GetOrAdd(applicationProtocol, static (name, all) => all with { ApplicationProtocols = [name] }, settings);
    }
}
