using System.Net.Sockets;
using MailProxy.Transport.Connections;
using MailProxy.Transport.PreLogin;
using MailProxy.Transport.Serving;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace MailProxy.Http.Hosting;

/// <summary>
/// Runs Kestrel on one address. Each listener has its own ASP.NET host. Therefore listeners can stop one after another, and an error names the listener's
/// address.
/// </summary>
internal sealed class KestrelHost : IAsyncDisposable
{
    // RFC 9110 5.4 sets no limits for headers. These are Kestrel's defaults, written here so that an update of .NET cannot change them.
    public const int MaxHeaderBytes = 32 * 1024;
    private const int MaxHeaderCount = 100;
    private static readonly TimeSpan HeadersTimeout = TimeSpan.FromSeconds(30);

    // By default, Kestrel reads a megabyte ahead of a request that does not go on.
    private const int MaxReadAhead = 64 * 1024;

    private readonly string _purpose;
    private readonly IPEndPoint _endPoint;
    private readonly WebApplication _application;
    private readonly PreLoginListener _preLogin;
    private readonly RefusalLog _refusals;
    private ListenOptions? _listen;

    /// <summary>Prepares the listener, which <see cref="StartAsync"/> opens.</summary>
    /// <param name="purpose">The listener's name in error messages, such as <c>HTTP</c>.</param>
    /// <param name="endPoint">The address to listen on. With port 0 the system chooses a free port.</param>
    /// <param name="listen">Adds TLS or a connection handler to the listener.</param>
    /// <param name="transport">Accepts the connections; null for .NET's sockets.</param>
    public KestrelHost(
        string purpose,
        IPEndPoint endPoint,
        Action<ListenOptions>? listen,
        Action<IServiceCollection>? services,
        Action<WebApplication> pipeline,
        Action<KestrelServerOptions>? options,
        ILoggerFactory loggers,
        IConnectionListenerFactory? transport = null,
        HostLimits? limits = null)
    {
        _purpose = purpose;
        _endPoint = endPoint;
        limits ??= new();
        var logger = loggers.CreateLogger("MailProxy.Http");
        _preLogin = (limits.Budget ?? PreLoginBudget.OfProcess).AddListener(() => BoundEndPoint, limits.IsFront, logger);
        _refusals = new RefusalLog(() => BoundEndPoint, logger, TimeProvider.System);
        var gate = new ConnectionGate(_preLogin, limits.Connections, _refusals);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(loggers);
        builder.Services.AddSingleton<IHostLifetime, NoLifetime>();
        builder.Services.AddRoutingCore();

        // After each read or write, a request continues on the same thread, which saves a thread switch. This is safe because requests never block a thread.
        builder.Services.Configure<SocketTransportOptions>(static sockets => sockets.UnsafePreferInlineScheduling = true);
        builder.Services.Configure<SocketTransportOptions>(
            static sockets => sockets.CreateBoundListenSocket = static address => SocketTransportOptions.CreateDefaultBoundListenSocket(address).KeptAlive());
        builder.Services.Configure<SocketTransportOptions>(static sockets => sockets.MaxReadBufferSize = MaxReadAhead);
        builder.WebHost.UseKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MaxRequestHeadersTotalSize = MaxHeaderBytes;
            kestrel.Limits.MaxRequestHeaderCount = MaxHeaderCount;
            kestrel.Limits.RequestHeadersTimeout = HeadersTimeout;
            options?.Invoke(kestrel);
            kestrel.Listen(endPoint, address =>
            {
                _listen = address;
                if (transport is not null)
                {
                    address.UseHomeThread();
                }

                address.Use(next => connection => gate.ServeAsync(connection, next));
                listen?.Invoke(address);
                address.Use(next => connection => PreLoginHttp.ServeAsync(connection, next));
            });
        });
        if (transport is not null)
        {
            builder.Services.AddSingleton(transport);
        }

        services?.Invoke(builder.Services);
        _application = builder.Build();
        _application.Use(next => context => PreLoginHttp.InvokeAsync(context, next));
        pipeline(_application);
    }

    /// <summary>The listener's address and port. If the system chooses the port, the port is 0 until the listener has started.</summary>
    public IPEndPoint BoundEndPoint => _listen?.IPEndPoint ?? _endPoint;

    /// <exception cref="HttpListenException">The address cannot be used.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _application.StartAsync(cancellationToken);
        }
        catch (Exception exception) when (exception is IOException or SocketException)
        {
            throw new HttpListenException(_purpose, _endPoint, exception);
        }
    }

    /// <summary>Stops accepting requests. Waits until the running requests have ended, or until the token is cancelled.</summary>
    public Task StopAsync(CancellationToken cancellationToken) => _application.StopAsync(cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _application.DisposeAsync();
        _preLogin.Dispose();
        _refusals.Dispose();
    }
}

/// <param name="Connections">The maximum number of connections, without WebSockets.</param>
/// <param name="IsFront">Tells whether a peer is a load balancer. Null if none is.</param>
/// <param name="Budget">Null for the budget of the process.</param>
internal sealed record HostLimits(int Connections = int.MaxValue, Func<EndPoint?, bool>? IsFront = null, PreLoginBudget? Budget = null);

/// <summary>A listener cannot be opened. The exception's message gives the reason.</summary>
public sealed class HttpListenException(string purpose, IPEndPoint endPoint, Exception cause) : IOException(Explain(purpose, endPoint, cause), cause)
{
    private static string Explain(string purpose, IPEndPoint endPoint, Exception cause) =>
        $"Cannot listen on {endPoint} ({purpose}): " + (SocketErrorOf(cause) switch
        {
            SocketError.AddressAlreadyInUse => "another program uses this port; stop it or configure another port.",
            SocketError.AccessDenied => "the system does not allow it; ports below 1024 need root or the capability CAP_NET_BIND_SERVICE.",
            SocketError.AddressNotAvailable => "no interface of this machine has this address.",
            _ => cause.Message,
        });

    private static SocketError? SocketErrorOf(Exception? cause) => cause switch
    {
        null => null,
        AddressInUseException => SocketError.AddressAlreadyInUse,
        SocketException socket => socket.SocketErrorCode,
        _ => SocketErrorOf(cause.InnerException),
    };
}

/// <summary>Replaces ASP.NET's default host lifetime, which would handle Ctrl-C. The node starts and stops its hosts itself.</summary>
file sealed class NoLifetime : IHostLifetime
{
    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
