using MailProxy.Http.Hosting;
using MailProxy.Transport.Tls;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace MailProxy.Http;

/// <summary>Answers ACME challenges, with which a CA checks that we control a host name before it issues a certificate.</summary>
public sealed class ChallengeListener : IAsyncDisposable
{
    private const string Purpose = "ACME";

    // A CA connects from only a few locations at once. The port is public, so a limit keeps strangers from using up the node's file descriptors.
    private const int MostConnections = 200;

    private static readonly SslApplicationProtocol AcmeTls = new("acme-tls/1");

    private readonly KestrelHost _host;

    private ChallengeListener(KestrelHost host) => _host = host;

    /// <summary>Creates a listener for the challenge http-01 (RFC 8555 8.3).</summary>
    /// <param name="answerFor">Returns the response for a challenge token, or null if no ACME order has this token.</param>
    public static ChallengeListener ForHttp(IPEndPoint endPoint, Func<string, Task<string?>> answerFor, ILoggerFactory loggers) => new(new KestrelHost(
        Purpose, endPoint, null, null,
        application => application.MapGet("/.well-known/acme-challenge/{token}", async context =>
        {
            var answer = await answerFor((string)context.Request.RouteValues["token"]!);
            context.Response.StatusCode = answer is null ? StatusCodes.Status404NotFound : StatusCodes.Status200OK;
            context.Response.ContentType = "application/octet-stream";
            await context.Response.WriteAsync(answer ?? "", context.RequestAborted);
        }),
        null, loggers, limits: new(MostConnections)));

    /// <summary>Creates a listener for the challenge tls-alpn-01 (RFC 8737). The connection ends after the handshake.</summary>
    /// <param name="certificateFor">Returns the challenge certificate for a host name, or null if there is no challenge for this name.</param>
    public static ChallengeListener ForTls(IPEndPoint endPoint, Func<string, Task<SslStreamCertificateContext?>> certificateFor, ILoggerFactory loggers)
    {
        var options = new TlsHandshakeCallbackOptions
        {
            OnConnection = async handshake => new SslServerAuthenticationOptions
            {
                ApplicationProtocols = [AcmeTls],
                ServerCertificateContext = await certificateFor(handshake.ClientHelloInfo.ServerName)
                    ?? throw new System.Security.Authentication.AuthenticationException("No order has a challenge for this name."),
            },
        };
        return new(new KestrelHost(
            Purpose, endPoint,
            listen =>
            {
                RecordLimit.Around(listen, TimeProvider.System, () => listen.UseHttps(options));
                listen.Run(_ => Task.CompletedTask);
            },
            null, _ => { }, null, loggers, limits: new(MostConnections)));
    }

    /// <exception cref="HttpListenException">The address cannot be used.</exception>
    public Task StartAsync(CancellationToken cancellationToken) => _host.StartAsync(cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync(new CancellationToken(canceled: true));
        await _host.DisposeAsync();
    }
}
