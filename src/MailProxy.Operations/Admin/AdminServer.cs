using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using MailProxy.Http.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace MailProxy.Operations.Admin;

/// <summary>The listener of the admin API. The API can show and end every session, so clients need a token, a certificate, or both.</summary>
public sealed class AdminServer : IAsyncDisposable
{
    public const string LogCategory = "MailProxy.Admin";

    // 64 connections are enough for operators and their scripts. More connections could use up the node's file descriptors.
    private const int MaxConnections = 64;

    // The maximum size of a request body. Even a command line with a new password is much shorter than this.
    private const int MaxBodyBytes = 16 * 1024;

    private readonly KestrelHost _host;

    /// <summary>Prepares the listener, which <see cref="StartAsync"/> opens.</summary>
    /// <param name="endPoint">The address to listen on. With port 0 the system chooses a free port.</param>
    /// <param name="token">
    /// Called for each request. Returns the token that clients must send. Returns null if clients need no token, because the TLS handshake has checked their
    /// certificates.
    /// </param>
    /// <param name="tls">Returns the TLS options for each handshake; null to listen without TLS.</param>
    /// <param name="extension">Runs operators' commands below <c>/api/v1</c>; null if this node runs no commands.</param>
    /// <param name="mapRequests">Adds the requests below <c>/v1</c>.</param>
    /// <param name="roleOfNode">Returns the rights that a verified client certificate gives below <c>/v1</c> without a token, or null.</param>
    public AdminServer(
        IPEndPoint endPoint, Func<AdminToken?> token, Func<ConnectionContext, SslServerAuthenticationOptions>? tls, Action<WebApplication> mapRequests,
        ILoggerFactory loggers, AdminExtension? extension = null, Func<X509Certificate2, AdminRole?>? roleOfNode = null)
    {
        var logger = loggers.CreateLogger(LogCategory);
        var authentication = new AdminAuthentication(token, extension?.ReadToken ?? (static () => null), extension?.IsOpen == true, extension?.SignIn, logger)
        {
            RoleOfNode = roleOfNode,
        };
        _host = new KestrelHost(
            "admin API",
            endPoint,
            listen =>
            {
                if (tls is not null)
                {
                    var options = new TlsHandshakeCallbackOptions { OnConnection = handshake => ValueTask.FromResult(tls(handshake.Connection)) };
                    RecordLimit.Around(listen, TimeProvider.System, () => listen.UseHttps(options));
                }
            },
            extension?.AddServices,
            application =>
            {
                application.Use(next => context => authentication.InvokeAsync(context, next));
                mapRequests(application);
                extension?.SignIn.Map(application, logger);
                extension?.Map(application);
            },
            kestrel => kestrel.Limits.MaxRequestBodySize = MaxBodyBytes,
            loggers,
            limits: new(MaxConnections));
    }

    /// <summary>The listener's address and port. If the system chooses the port, the port is known only after the listener has started.</summary>
    public IPEndPoint EndPoint => _host.BoundEndPoint;

    /// <exception cref="HttpListenException">The address cannot be used.</exception>
    public Task StartAsync(CancellationToken cancellationToken) => _host.StartAsync(cancellationToken);

    /// <summary>Stops accepting requests. Waits until the running requests have ended, or until <paramref name="cancellationToken"/> is cancelled.</summary>
    public Task StopAsync(CancellationToken cancellationToken) => _host.StopAsync(cancellationToken);

    public ValueTask DisposeAsync() => _host.DisposeAsync();
}
