namespace MailProxy.Runtime;

/// <summary>
/// Replaces an HTTP handler, and so its kept connections, when the CAs or certificates for them have changed, or when a host name
/// has lost an address. Requests that are under way finish on the old connections. Thread-safe.
/// </summary>
/// <param name="renew">
/// Is called before each request, by one thread at a time. Its argument is true if the request's host has lost an address.
/// Returns a new handler, or null to keep the old.
/// </param>
public sealed class RenewedHandler(HttpMessageHandler first, Func<bool, HttpMessageHandler?> renew, HostResolver resolver) : HttpMessageHandler
{
    private readonly Lock _gate = new();
    private Generation _current = new(first);
    private long _losses = resolver.Losses;

    /// <summary>For connections that only a lost address makes outdated.</summary>
    public static RenewedHandler Of(Func<HttpMessageHandler> create) =>
        new(create(), hasLostAddress => hasLostAddress ? create() : null, HostResolver.Shared);

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var used = Enter(request.RequestUri!);
        try
        {
            return await used.SendAsync(request, cancellationToken);
        }
        finally
        {
            used.Leave();
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _current.Dispose();
        }

        base.Dispose(disposing);
    }

    private Generation Enter(Uri url)
    {
        lock (_gate)
        {
            var hasLostAddress = url.HostNameType == UriHostNameType.Dns && resolver.HasLostSince(url.IdnHost, _losses);
            if (renew(hasLostAddress) is { } next)
            {
                _losses = resolver.Losses;
                _current.Leave();
                _current = new(next);
            }

            _current.Enter();
            return _current;
        }
    }

    // Being the current one counts as a use. Disposing a SocketsHttpHandler does not cut a response that is still being read.
    private sealed class Generation(HttpMessageHandler handler) : HttpMessageInvoker(handler)
    {
        private int _uses = 1;

        public void Enter() => Interlocked.Increment(ref _uses);

        public void Leave()
        {
            if (Interlocked.Decrement(ref _uses) == 0)
            {
                Dispose();
            }
        }
    }
}
