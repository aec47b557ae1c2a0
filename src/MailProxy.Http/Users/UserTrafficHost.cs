using MailProxy.Directory.Pipeline.Access;
using MailProxy.Directory.Redis;
using MailProxy.Http.Autoconfig;
using MailProxy.Http.Hosting;
using MailProxy.Http.SignIn;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Yarp.ReverseProxy.Forwarder;

namespace MailProxy.Http.Users;

/// <summary>Creates the listener for users' HTTP requests. <see cref="HomeStoreMiddleware"/> forwards the requests to the users' stores with YARP.</summary>
internal static class UserTrafficHost
{
    // While a mobile phone switches networks, it may stop sending for some time. So the proxy waits for a minute, as nginx does.
    private static readonly MinDataRate SlowestBody = new(bytesPerSecond: 1, gracePeriod: TimeSpan.FromMinutes(1));

    /// <param name="connections">The connections to stores, which the caller disposes.</param>
    /// <param name="signInKey">Null if there is no sign-in page.</param>
    public static KestrelHost Create(
        HttpOptions options,
        IPEndPoint endPoint,
        UserTrafficParts parts,
        StoreConnections connections,
        Transport.Tls.FollowedFile<byte[]>? signInKey,
        RunningRequests running,
        RequestMetrics metrics,
        ILoggerFactory loggers,
        TimeProvider time)
    {
        var (directory, router, stores) = parts;
        var logger = loggers.CreateLogger("MailProxy.Http");
        var balancers = new PeerNetworks(options.TrustedPeers);
        var outcomes = new RequestOutcomes(parts.Ended);
        bool IsBlocked(IPEndPoint? client) => parts.Blocked?.EntryOf(client?.Address) is not null && !balancers.Contains(client);
        return new KestrelHost(
            "HTTP",
            endPoint,
            listen =>
            {
                if (options.ProxyHeader)
                {
                    listen.UseBalancerHeader(balancers, logger);
                }

                listen.Use(next => async connection =>
                {
                    if (!IsBlocked(connection.RemoteEndPoint as IPEndPoint))
                    {
                        await next(connection);
                    }
                });
                listen.RefuseBalancerHeader(logger, time);
                if (options.Tls)
                {
                    var handshake = HandshakeWith(parts.TlsFor ?? throw new InvalidOperationException("HTTPS is configured without a certificate."));
                    outcomes.AroundTls(listen, () => Transport.Tls.RecordLimit.Around(listen, time, () => listen.UseHttps(handshake)));
                }
            },
            services => services.AddSingleton<ILoggerFactory>(new LoggersForRequests(loggers)).AddHttpForwarder(),
            application =>
            {
                // Forwarded headers are used only if balancers are configured. Given an empty list of balancers, ASP.NET would trust these headers from every
                // peer.
                if (!balancers.IsEmpty)
                {
                    application.UseForwardedHeaders(ForwardedBy(balancers));
                }

                // X-Forwarded-For names the client only now, and an open connection may be older than the block.
                application.Use(next => context => IsBlocked(context.Client()) ? RefuseBlockedAsync(context) : next(context));
                if (options.Autoconfig is { Host: { Length: > 0 } host } autoconfig)
                {
                    application.UseMiddleware<AutoconfigMiddleware>(
                        new SettingsDocuments(host, autoconfig.Name, autoconfig.Services(parts.Mail)), new ServedRequests(options));
                }

                var origins = new CrossOrigin(options.Origins);
                var sessions = signInKey is null ? null : new SignInSessions(new SignInCookies(() => signInKey.Current), origins, parts.SignOuts, time);
                var authentication = new UserAuthentication(directory, options.Realm, logger, time, sessions);
                if (sessions is not null)
                {
                    var home = ServedRequests.PathsOf(options)[0];
                    application.UseMiddleware<SignInMiddleware>(options.SignIn, home, new SignInPage(options.Realm, home), sessions, authentication, time);
                }

                var forwarding = new StoreForwarding(
                    application.Services.GetRequiredService<IHttpForwarder>(), connections, options, parts.Health, stores.Patience, time, logger);
                var uploads = new Uploads(options, stores.Patience, time);
                application.Lifetime.ApplicationStopped.Register(uploads.Dispose);
                application.Run(new HomeStoreMiddleware(
                    options, origins, authentication, router, stores, forwarding, uploads, running, metrics, outcomes, time, logger).InvokeAsync);
            },
            kestrel =>
            {
                // With Latin-1, every octet of a header is forwarded unchanged, even if the header has another encoding.
                kestrel.RequestHeaderEncodingSelector = static _ => Encoding.Latin1;
                kestrel.ResponseHeaderEncodingSelector = static _ => Encoding.Latin1;
                kestrel.Limits.MinRequestBodyDataRate = SlowestBody;

                // By default, Kestrel cuts a client that stops reading long before Http:IdleTimeout. The grace period must be longer than a second.
                kestrel.Limits.MinResponseDataRate = new(bytesPerSecond: 240, gracePeriod: options.IdleTimeout + TimeSpan.FromSeconds(1));
                kestrel.Limits.MaxRequestBodySize = options.MaxBodyBytes;
                kestrel.Limits.MaxConcurrentUpgradedConnections = options.MaxConnections;
            },
            loggers,
            parts.Transport,
            new HostLimits(options.MaxConnections, peer => balancers.Contains(peer as IPEndPoint), parts.Budget));
    }

    private static Task RefuseBlockedAsync(HttpContext context)
    {
        context.Response.StatusCode = StatusCodes.Status403Forbidden;
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync("Your address is blocked.\n", context.RequestAborted);
    }

    // Each balancer adds an address at the end of X-Forwarded-For. The client is the last address that is not a trusted balancer. Entries further left prove
    // nothing, because the client may have written them.
    private static ForwardedHeadersOptions ForwardedBy(PeerNetworks trusted)
    {
        var options = new ForwardedHeadersOptions { ForwardedHeaders = ForwardedHeaders.XForwardedFor | ForwardedHeaders.XForwardedProto, ForwardLimit = null };
        options.KnownProxies.Clear();
        options.KnownIPNetworks.Clear();
        foreach (var network in trusted.All)
        {
            options.KnownIPNetworks.Add(network);
        }

        return options;
    }

    // The certificate is read for each handshake, because certificates are renewed while the node runs.
    private static TlsHandshakeCallbackOptions HandshakeWith(Func<string?, ConnectionContext, SslServerAuthenticationOptions> tlsFor) => new()
    {
        OnConnection = handshake =>
        {
            RequestOutcomes.NoteHello(handshake.Connection);
            return ValueTask.FromResult(tlsFor(handshake.ClientHelloInfo.ServerName is { Length: > 0 } name ? name : null, handshake.Connection));
        },

        // As in nginx. The handshakes of a storm would pass Kestrel's 10 s together.
        HandshakeTimeout = TimeSpan.FromSeconds(60),
    };
}

/// <summary>
/// Suppresses the per-request log lines of YARP and ASP.NET, because <see cref="HomeStoreMiddleware"/> already logs each request in one line. Without a logger,
/// ASP.NET also does not create a log scope for each request.
/// </summary>
file sealed class LoggersForRequests(ILoggerFactory loggers) : ILoggerFactory
{
    public ILogger CreateLogger(string categoryName) =>
        categoryName.StartsWith("Yarp.", StringComparison.Ordinal) || categoryName == "Microsoft.AspNetCore.Hosting.Diagnostics"
            ? NullLogger.Instance : loggers.CreateLogger(categoryName);

    public void AddProvider(ILoggerProvider provider) => loggers.AddProvider(provider);

    public void Dispose()
    {
        // Nothing to do: the node owns the wrapped logger factory, and disposes it.
    }
}
