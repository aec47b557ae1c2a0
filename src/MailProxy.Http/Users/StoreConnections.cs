using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Security.Authentication;
using MailProxy.Routing.Catalog;
using MailProxy.Transport;
using MailProxy.Transport.Connections;
using MailProxy.Transport.Tls;
using Microsoft.AspNetCore.Connections;

namespace MailProxy.Http.Users;

/// <summary>
/// Connects to stores, and keeps connections for later requests. TLS is done here and not by <see cref="SocketsHttpHandler"/>, which would compare the store's
/// certificate with the header Host. That header has the host name that the client requested, not the store's name.
/// </summary>
internal sealed class StoreConnections : IDisposable
{
    // If a store has not answered "100 Continue" after this time, the proxy sends the body anyway.
    private static readonly TimeSpan ContinueTimeout = TimeSpan.FromSeconds(0.2);

    private readonly IMailTransport? _transport;
    private readonly Func<string, SourceAddresses?> _sources;
    private readonly HttpMessageInvoker _clear;
    private readonly HttpMessageInvoker _encrypted;
    private readonly HttpMessageInvoker _clearOnce;
    private readonly HttpMessageInvoker _encryptedOnce;
    private readonly ConditionalWeakTable<TlsClientSettings, SslClientAuthenticationOptions> _options = [];

    // One connection pool for each transport thread. A request uses a store connection on the same thread as the client's connection, so it needs no thread
    // switch.
    private readonly ConcurrentDictionary<SynchronizationContext, HttpMessageInvoker> _byThread = new();

    /// <param name="transport">The transport for connections to stores that use no TLS; null to use .NET's sockets for these connections.</param>
    public StoreConnections(StoreHttpClientSettings settings, IMailTransport? transport)
    {
        (_transport, _sources) = (transport, settings.Sources);
        (_clear, _clearOnce) = (Create(ConnectClearAsync), Create(ConnectClearAsync, keepsConnections: false));
        var trust = settings.Trust();
        _encrypted = new(new RenewedHandler(HandlerOf(ConnectEncryptedAsync, keepsConnections: true), Renew, HostResolver.Shared));
        _encryptedOnce = Create(ConnectEncryptedAsync, keepsConnections: false);

        SocketsHttpHandler? Renew(bool hasLostAddress)
        {
            var before = trust;
            trust = settings.Trust();
            return trust == before && !hasLostAddress ? null : HandlerOf(ConnectEncryptedAsync, keepsConnections: true);
        }

        ValueTask<Stream> ConnectClearAsync(DnsEndPoint address, CancellationToken stop) => ConnectAsync(address, null, stop);

        ValueTask<Stream> ConnectEncryptedAsync(DnsEndPoint address, CancellationToken stop) =>
            ConnectAsync(address, _options.GetValue(settings.Tls(address), OptionsOf), stop);
    }

    private delegate ValueTask<Stream> Connect(DnsEndPoint address, CancellationToken stop);

    /// <summary>Returns an HTTP client that opens a new connection for each request.</summary>
    public HttpMessageInvoker Once(StoreNode store) => store.Tls != StoreTlsMode.None ? _encryptedOnce : _clearOnce;

    /// <param name="home">The thread to which the client's connection is bound, or null if it is not bound to a thread.</param>
    public HttpMessageInvoker For(StoreNode store, IHomeThreadFeature? home) => store.Tls != StoreTlsMode.None ? _encrypted
        : _transport is null || home is null ? _clear
        : _byThread.GetOrAdd(
            home.Context,
            static (thread, self) => Create(
                (address, stop) => self.FromSourceAsync(address, (to, cancel) => ConnectOnAsync(thread, self._transport!, to, cancel), stop)),
            this);

    public void Dispose()
    {
        foreach (var connections in _byThread.Values.Concat([_clear, _encrypted, _clearOnce, _encryptedOnce]))
        {
            connections.Dispose();
        }
    }

    private static SslClientAuthenticationOptions OptionsOf(TlsClientSettings tls)
    {
        var options = ClientTls.Options(tls.Authorities, tls.ClientCertificate);
        options.TargetHost = tls.TargetHost.TrimEnd('.'); // RFC 6066 3
        return options;
    }

    private static HttpMessageInvoker Create(Connect connect, bool keepsConnections = true) =>
        new(RenewedHandler.Of(() => HandlerOf(connect, keepsConnections)));

    private static SocketsHttpHandler HandlerOf(Connect connect, bool keepsConnections) => new()
    {
        PooledConnectionLifetime = keepsConnections ? KeptConnections.GreatestAge : TimeSpan.Zero,
        UseProxy = false,
        UseCookies = false,
        AllowAutoRedirect = false,
        AutomaticDecompression = DecompressionMethods.None,
        EnableMultipleHttp2Connections = true,
        ActivityHeadersPropagator = null,
        Expect100ContinueTimeout = ContinueTimeout,

        // With Latin-1, every octet of a header is forwarded unchanged, whatever the header's real encoding.
        RequestHeaderEncodingSelector = static (_, _) => Encoding.Latin1,
        ResponseHeaderEncodingSelector = static (_, _) => Encoding.Latin1,
        ConnectCallback = (connection, cancellationToken) => connection.InitialRequestMessage.Options.TryGetValue(ConnectionAttempt.Key, out var attempt)
            ? attempt.ConnectAsync(stop => connect(connection.DnsEndPoint, stop), cancellationToken)
            : throw new InvalidOperationException("The request has no connection attempt."),
    };

    // The transport serves each connection on the thread that opened it. So the connection to the store is opened on the thread of the client's connection.
    private static async ValueTask<Stream> ConnectOnAsync(
        SynchronizationContext thread, IMailTransport transport, EndPoint address, CancellationToken cancellationToken)
    {
        var connected = new TaskCompletionSource<ConnectionContext>(TaskCreationOptions.RunContinuationsAsynchronously);
        thread.Post(
            async _ =>
            {
                try
                {
                    connected.SetResult(await transport.ConnectAsync(address, cancellationToken));
                }
                catch (Exception exception)
                {
                    connected.SetException(exception);
                }
            },
            null);
        return (await connected.Task).KeptAlive().AsStream();
    }

    private ValueTask<Stream> FromSourceAsync(DnsEndPoint address, Func<EndPoint, CancellationToken, ValueTask<Stream>> connect, CancellationToken stop)
    {
        var sources = _sources(address.Host);
        return Dialer.ConnectAsync(address.Host, address.Port, (to, cancel) => sources?.ConnectAsync(to, connect, cancel) ?? connect(to, cancel), stop);
    }

    private ValueTask<Stream> ConnectAsync(DnsEndPoint address, SslClientAuthenticationOptions? tls, CancellationToken stop) =>
        FromSourceAsync(address, (to, cancel) => ConnectAsync(address, to, tls, cancel), stop);

    private static async ValueTask<Stream> ConnectAsync(
        DnsEndPoint address, EndPoint to, SslClientAuthenticationOptions? tls, CancellationToken cancellationToken)
    {
        var socket = SourcedEndPoint.SocketFor(to);
        socket.NoDelay = true;
        Stream? stream = null;
        try
        {
            await socket.ConnectAsync(to, cancellationToken);
            stream = new NetworkStream(socket.KeptAlive(), ownsSocket: true);
            if (tls is null)
            {
                return stream;
            }

            var encrypted = new SslStream(stream);
            stream = encrypted;
            await encrypted.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions
                {
                    TargetHost = tls.TargetHost,
                    EnabledSslProtocols = tls.EnabledSslProtocols,
                    CertificateChainPolicy = tls.CertificateChainPolicy,
                    ClientCertificateContext = tls.ClientCertificateContext,
                },
                cancellationToken);
            return encrypted;
        }
        catch (Exception exception)
        {
            socket.Dispose();
            if (stream is not null)
            {
                await stream.DisposeAsync();
            }

            if (stream is SslStream && exception is IOException or AuthenticationException)
            {
                throw new HttpRequestException(
                    HttpRequestError.SecureConnectionError,
                    $"no TLS with {address.Host}:{address.Port} ({exception.Message}). If this port has no TLS, set the store's tls to none", exception);
            }

            throw;
        }
    }
}
