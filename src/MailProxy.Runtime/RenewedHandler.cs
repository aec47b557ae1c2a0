namespace MailProxy.Runtime;

/// <summary>
/// Replaces an HTTP handler, and so its kept connections, when the CAs or certificates for them have changed. Requests that are
/// under way finish on the old connections. Thread-safe.
/// </summary>
/// <param name="renew">Is called before each request, by one thread at a time. Returns a new handler, or null to keep the old.</param>
public sealed class RenewedHandler(HttpMessageHandler first, Func<HttpMessageHandler?> renew) : HttpMessageHandler
{
    private readonly Lock _gate = new();
    private Generation _current = new(first);

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var used = Enter();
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

    private Generation Enter()
    {
        lock (_gate)
        {
            if (renew() is { } next)
            {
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
