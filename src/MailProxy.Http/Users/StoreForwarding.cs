using System.Collections.Concurrent;
using MailProxy.Routing.Catalog;
using MailProxy.Routing.Health;
using MailProxy.Transport.Connections;
using Yarp.ReverseProxy.Forwarder;

namespace MailProxy.Http.Users;

/// <summary>Forwards a request to one of the store's addresses. If the connection fails, tries the store's next address.</summary>
internal sealed class StoreForwarding(
    IHttpForwarder forwarder, StoreConnections connections, HttpOptions options, StoreHealthMonitor? health, Func<TimeSpan> patience,
    TimeProvider time, ILogger logger)
{
    private readonly ForwarderRequestConfig _request = new() { ActivityTimeout = options.IdleTimeout, Version = HttpVersion.Version11 };
    private readonly ConcurrentDictionary<(string Address, int Port), StoreWebServer> _servers = new();

    /// <summary>
    /// Forwards the request. Returns null if no address of the store can be used. The client then has no response yet, so the caller must send one.
    /// </summary>
    public async Task<ForwarderError?> ForwardAsync(HttpContext context, StoreNode store, string user, StoreTransformer transformer, IHomeThreadFeature? home)
    {
        var candidates = CandidateOrder.Of(store, StoreService.Http, user);
        for (var i = 0; i < candidates.Count; i++)
        {
            var endpoint = candidates[i].For(StoreService.Http)!;
            var server = transformer.Server = ServerOf(candidates[i]);
            var client = server.ClosesConnections ? connections.Once(store) : connections.For(store, home);
            using var attempt = transformer.Attempt = new(store, endpoint, new(user, context.Connection.RemoteIpAddress), health?.Queues, patience(), time);
            var error = await forwarder.SendAsync(context, server.Prefix, client, _request, transformer, CancellationToken.None);
            if (error == ForwarderError.None)
            {
                health?.Succeeded(endpoint);
                return error;
            }

            if (!Failed(context, store, endpoint, attempt) || i == candidates.Count - 1 || context.Response.HasStarted
                || context.RequestAborted.IsCancellationRequested)
            {
                return error;
            }

            // The store has received nothing, so even a request with a body can be sent again, to another address.
            logger.LogWarning(
                "HTTP: {Store} cannot be reached at {Address}: {Problem}; trying the next address", store.Id, endpoint,
                context.GetForwarderErrorFeature()!.Exception!.Message);
            context.Features.Set<IForwarderErrorFeature>(null);
            context.Response.Clear();
        }

        return null;
    }

    private StoreWebServer ServerOf(StoreCandidate candidate) =>
        _servers.GetOrAdd((candidate.Address, candidate.Ports[StoreService.Http]), static key => new StoreWebServer(key.Address, key.Port));

    // Returns true only if the connection failed before the store received anything.
    private bool Failed(HttpContext context, StoreNode store, EndpointHealth endpoint, ConnectionAttempt attempt)
    {
        var failure = context.GetForwarderErrorFeature()?.Exception;

        // If the connection succeeded, a later failure does not prove that the address is down. The request or its client may be the cause.
        if (!IsWithoutConnection(failure))
        {
            return false;
        }

        if (!attempt.WasCrowdedOut)
        {
            health?.Failed(store, StoreService.Http, endpoint, failure!.Message);
        }

        return true;
    }

    // SocketsHttpHandler reports each exception of a ConnectionAttempt as one of these errors.
    private static bool IsWithoutConnection(Exception? exception) => exception is HttpRequestException
    {
        HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.SecureConnectionError or HttpRequestError.NameResolutionError,
    };
}
