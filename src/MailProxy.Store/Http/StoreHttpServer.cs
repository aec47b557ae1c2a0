using System.Net.Sockets;
using MailProxy.Store.Moves;
using MailProxy.Transport.Connections;
using MailProxy.Transport.Serving;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;

namespace MailProxy.Store.Http;

/// <summary>
/// The store's HTTP API: <c>GET /v1/me</c> for users, and the requests that move users between stores. To make a request for a user, a proxy needs a trusted
/// certificate or a signed token. If the proxy uses a certificate, the header <c>X-MailProxy-User</c> names the user.
/// </summary>
public sealed class StoreHttpServer : IAsyncDisposable
{
    /// <summary>The header with the canonical name of the user for whom a proxy makes a request.</summary>
    public const string UserHeader = "X-MailProxy-User";

    // While a user is being moved, clients are asked to try again after this many seconds.
    private const string HeldRetryAfter = "2";

    // The maximum size of a request's body in octets. Requests for moves are small.
    private const long BodyLimit = 65_536;

    private readonly WebApplication _application;
    private readonly IPEndPoint _endPoint;

    /// <param name="endPoint">The address to listen on. Port 0 means any free port.</param>
    /// <param name="storeId">This store's id, which responses contain.</param>
    /// <param name="tls">The store's certificate and the proxies' CAs. Null means clear text, which works only if <see cref="StoreAccess"/> allows it.</param>
    /// <param name="moves">Runs the moves of users between stores. Null if this store takes no part in moves. The server does not dispose this object.</param>
    public StoreHttpServer(
        IPEndPoint endPoint, string storeId, IStoreEngine engine, StoreAccess access, ServerTls? tls, ILoggerFactory loggers, StoreMoves? moves = null)
    {
        _endPoint = endPoint;
        var logger = loggers.CreateLogger<StoreHttpServer>();

        // The other builders read appsettings.json, and watch every folder below the working folder for changes.
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(loggers).AddRoutingCore();
        builder.WebHost.UseSockets(sockets => sockets.CreateBoundListenSocket = address => Bind(address).KeptAlive())
            .UseKestrelCore().UseKestrelHttpsConfiguration().ConfigureKestrel(options =>
        {
            options.AddServerHeader = false;
            options.Limits.MaxRequestBodySize = BodyLimit;
            options.Listen(endPoint, listen => Configure(listen, tls));
        });
        _application = builder.Build();
        _application.MapGet("/v1/me", async (HttpContext context, CancellationToken cancellationToken) =>
        {
            var (status, user) = context.Request.Headers.Authorization is [{ } authorization]
                ? await AuthenticateAsync(context, access, authorization, logger)
                : FindTrustedUser(context, access) is { } named ? (StatusCodes.Status200OK, named) : (StatusCodes.Status403Forbidden, "");
            return status != StatusCodes.Status200OK ? Results.StatusCode(status) : await AnswerAsync(context, engine, user, storeId, cancellationToken);
        });
        if (moves is not null)
        {
            new MoveRoutes(moves, access, loggers.CreateLogger<StoreMoves>()).Map(_application);
            _application.MapGet(MovedUsers.Route, context => MovedUsers.Answer(context, moves.Engine.Parts, access).ExecuteAsync(context));
        }
    }

    /// <summary>The port that the server listens on, which is known only after the start.</summary>
    public int Port { get; private set; }

    /// <exception cref="ListenFailedException">The server cannot listen on the address.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _application.StartAsync(cancellationToken);
        }
        catch (IOException exception)
        {
            throw new ListenFailedException(_endPoint, exception.InnerException ?? exception);
        }

        var addresses = _application.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!;
        Port = new Uri(addresses.Addresses.First()).Port;
    }

    public Task StopAsync() => _application.StopAsync();

    public ValueTask DisposeAsync() => _application.DisposeAsync();

    private static async Task<IResult> AnswerAsync(HttpContext context, IStoreEngine engine, string user, string storeId, CancellationToken cancellationToken)
    {
        // A request counts as a session, so that a move of the user waits until the request ends.
        using var visit = engine.Sessions.Enter(user, static () => { }, context.Abort);
        try
        {
            return Results.Json(await MailSummary.ReadAsync(engine, user, storeId, cancellationToken), StoreJson.Default.MailSummary);
        }
        catch (StoreFaultException fault) when (fault.Kind == StoreFaultKind.UserHeld)
        {
            context.Response.Headers.RetryAfter = HeldRetryAfter;
            return Results.StatusCode(StatusCodes.Status503ServiceUnavailable);
        }
        catch (StoreFaultException fault) when (fault.Kind == StoreFaultKind.UserMoved)
        {
            // The response is 421 (RFC 9110 15.5.20) and not a redirect, because clients reach the new store only through their proxy.
            return Results.StatusCode(StatusCodes.Status421MisdirectedRequest);
        }
    }

    private static Socket Bind(EndPoint endPoint)
    {
        if (endPoint is not IPv6OnlyEndPoint)
        {
            return SocketTransportOptions.CreateDefaultBoundListenSocket(endPoint);
        }

        var socket = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(endPoint);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static void Configure(ListenOptions listen, ServerTls? tls)
    {
        listen.Protocols = HttpProtocols.Http1;
        if (tls is null)
        {
            return;
        }

        // The certificate is read again for each handshake, because it can be renewed while the server runs.
        listen.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = _ => ValueTask.FromResult(PullClients.ServerOptions(tls)) });
    }

    private static async ValueTask<(int Status, string User)> AuthenticateAsync(HttpContext context, StoreAccess access, string authorization, ILogger logger)
    {
        var result = await access.AuthenticateHttpAsync(authorization, context.Request.Headers[UserHeader].ToString(), context.Request.IsHttps);
        if (result.Outcome == AccessOutcome.Granted)
        {
            return (StatusCodes.Status200OK, result.User);
        }

        logger.LogWarning("HTTP request refused: {Detail}", result.Detail);
        if (result.Outcome == AccessOutcome.Unavailable)
        {
            return (StatusCodes.Status503ServiceUnavailable, "");
        }

        // RFC 6750 3 requires the header WWW-Authenticate.
        context.Response.Headers.WWWAuthenticate = "Bearer error=\"invalid_token\"";
        return (StatusCodes.Status401Unauthorized, "");
    }

    private static string? FindTrustedUser(HttpContext context, StoreAccess access)
    {
        var user = context.Request.Headers[UserHeader];
        return access.IsTrusted(context.Connection.ClientCertificate) && user is [{ Length: > 0 and <= 255 } name] && !name.Any(char.IsControl) ? name : null;
    }
}
