using System.Collections.Concurrent;

namespace MailProxy.Routing.Tests.Membership;

/// <summary>Forwards requests, and counts them by method and path, without the parts that vary.</summary>
internal sealed class CountingHandler() : DelegatingHandler(new SocketsHttpHandler())
{
    private readonly ConcurrentQueue<string> _requests = new();

    public int Count(string request) => _requests.Count(one => one.StartsWith(request, StringComparison.Ordinal));

    public int All => _requests.Count;

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        _requests.Enqueue($"{request.Method} {request.RequestUri!.AbsolutePath}");
        return base.SendAsync(request, cancellationToken);
    }
}
