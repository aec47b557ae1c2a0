using MailProxy.Http.Health;
using MailProxy.Http.Hosting;
using MailProxy.Http.Metrics;
using MailProxy.Http.Users;
using Microsoft.AspNetCore.Connections;

namespace MailProxy.Http;

/// <summary>
/// The HTTP listeners of a proxy: for users' programs, for health checks and for HAProxy's agent-check. Each listener is optional and has its own address.
/// </summary>
public sealed class HttpTier : IAsyncDisposable
{
    private readonly StoreConnections? _connections;
    private readonly Transport.Tls.FollowedFile<byte[]>? _signInKey;
    private readonly RunningRequests _running;
    private readonly RequestMetrics _requests;
    private readonly KestrelHost? _users;
    private readonly KestrelHost? _admin;
    private readonly KestrelHost? _agent;
    private readonly MetricsCollector? _metrics;

    /// <summary>Prepares the listeners, which <see cref="StartAsync"/> opens.</summary>
    /// <param name="options">Options that <see cref="HttpOptions.Validate"/> has found valid.</param>
    /// <param name="checks">The conditions that <c>/readyz</c> checks.</param>
    public HttpTier(
        HttpOptions options,
        UserTrafficParts users,
        IReadOnlyList<IReadinessCheck> checks,
        Func<AgentReport> agentReport,
        ILoggerFactory loggers,
        TimeProvider time)
    {
        _running = new RunningRequests(users.Router, time);
        _requests = new RequestMetrics(_running);
        if (EndPointOf(options.Listen) is { } listen)
        {
            _connections = new StoreConnections(users.Stores, users.Transport);
            _signInKey = options.SignIn.IsOn ? new(options.SignIn.KeyFile, KeyFile.Load, loggers.CreateLogger("MailProxy.Http"), time) : null;
            _users = UserTrafficHost.Create(options, listen, users, _connections, _signInKey, _running, _requests, loggers, time);
        }

        if (EndPointOf(options.Admin) is { } admin)
        {
            // Collecting metrics costs CPU time, so it is done only if there is an admin listener to serve them.
            _metrics = new MetricsCollector();
            _admin = CreateAdmin(admin, checks, _metrics, users.Directory, loggers);
        }

        if (EndPointOf(options.AgentCheck) is { } agent)
        {
            _agent = CreateAgentCheck(agent, new AgentCheckHandler(agentReport), loggers);
        }
    }

    /// <summary>The address for users' traffic; null if none is configured. Valid after the start.</summary>
    public IPEndPoint? UserEndPoint => _users?.BoundEndPoint;

    /// <summary>The address for health checks; null if none is configured. Valid after the start.</summary>
    public IPEndPoint? AdminEndPoint => _admin?.BoundEndPoint;

    /// <summary>The address for HAProxy's agent-check; null if none is configured. Valid after the start.</summary>
    public IPEndPoint? AgentCheckEndPoint => _agent?.BoundEndPoint;

    /// <summary>Lists users' requests and WebSockets.</summary>
    /// <param name="user">The user's name in the directory; null for the requests of all users.</param>
    public IReadOnlyList<AdminSession> Requests(string? user) => _running.List(user);

    /// <summary>Ends all requests of a user, and returns their number.</summary>
    public int KickUser(string user) => _running.KickUser(user);

    /// <inheritdoc cref="RunningRequests.KickUsers"/>
    public int KickUsers(Func<string, bool> isMeant) => _running.KickUsers(isMeant);

    /// <summary>Ends the request with this id. Returns 0 if there is no such request, otherwise 1.</summary>
    public int KickRequest(string id) => _running.Kick(id);

    /// <summary>
    /// Stops accepting users' requests. Waits until the running requests have ended, or until the token is cancelled. Health checks are still answered.
    /// </summary>
    public Task StopUsersAsync(CancellationToken cancellationToken) => _users?.StopAsync(cancellationToken) ?? Task.CompletedTask;

    /// <summary>Opens all listeners, beginning with the one for health checks.</summary>
    /// <exception cref="HttpListenException">A listener cannot be opened. The listeners that were already open are closed.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        try
        {
            foreach (var host in new[] { _admin, _users, _agent })
            {
                await (host?.StartAsync(cancellationToken) ?? Task.CompletedTask);
            }
        }
        catch (HttpListenException)
        {
            await StopAsync(new CancellationToken(canceled: true));
            throw;
        }
    }

    /// <summary>
    /// Stops the listener for users first and the listener for health checks last. Waits for running requests until the token is cancelled.
    /// </summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        foreach (var host in new[] { _users, _agent, _admin })
        {
            await (host?.StopAsync(cancellationToken) ?? Task.CompletedTask);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var host in new[] { _users, _agent, _admin })
        {
            await (host?.DisposeAsync() ?? ValueTask.CompletedTask);
        }

        _metrics?.Dispose();
        _requests.Dispose();
        _running.Dispose();
        _connections?.Dispose();
        _signInKey?.Dispose();
    }

    // CreateAdmin and CreateAgentCheck are kept out of the constructor, so that a node without HTTP does not load Kestrel.
    private static KestrelHost CreateAdmin(
        IPEndPoint endPoint, IReadOnlyList<IReadinessCheck> checks, MetricsCollector metrics, IUserDirectory directory, ILoggerFactory loggers) =>
        new("admin", endPoint, listen => listen.SkipBalancerHeader(), null,
            application =>
            {
                application.MapHealth(checks);
                application.MapMetrics(metrics);
                application.MapForget(directory);
            },
            null, loggers);

    private static KestrelHost CreateAgentCheck(IPEndPoint endPoint, AgentCheckHandler handler, ILoggerFactory loggers) =>
        new("agent-check", endPoint, listener => listener.Run(handler.OnConnectedAsync), null, _ => { }, null, loggers);

    private static IPEndPoint? EndPointOf(string? text) => string.IsNullOrEmpty(text)
        ? null
        : HttpOptions.ParseEndPoint(text) ?? throw new ArgumentException($"'{text}' is not an address; write ip:port.", nameof(text));
}
