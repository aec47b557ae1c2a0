using MailProxy.Dev.Agent;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace MailProxy.Moves.Tests.Memory;

/// <summary>Carries requests to the embedded Consul. Sockets would cost more than all the rest of a move.</summary>
internal sealed class ConsulLine(EmbeddedConsulAgent agent) : HttpMessageHandler
{
    private int _pinLoads;
    private int _domainLoads;

    /// <summary>Returns how often these folders were read whole since the last call, without waiting for a change.</summary>
    public (int Pins, int Domains) TakeLoads() => (Interlocked.Exchange(ref _pinLoads, 0), Interlocked.Exchange(ref _domainLoads, 0));

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var target = request.RequestUri!.PathAndQuery;
        Count(target);
        using var body = new MemoryStream();
        var context = new DefaultHttpContext { RequestAborted = cancellationToken };
        context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget = target;
        context.Request.Method = request.Method.Method;
        context.Request.QueryString = new(request.RequestUri.Query);
        context.Request.Body = request.Content is null ? Stream.Null : await request.Content.ReadAsStreamAsync(cancellationToken);
        context.Response.Body = body;

        await agent.Requests.ServeAsync(context);

        cancellationToken.ThrowIfCancellationRequested();
        var response = new HttpResponseMessage((HttpStatusCode)context.Response.StatusCode) { Content = new ByteArrayContent(body.ToArray()) };
        foreach (var (name, value) in context.Response.Headers)
        {
            response.Headers.TryAddWithoutValidation(name, value.ToString());
        }

        return response;
    }

    private void Count(string target)
    {
        if (target == "/v1/kv/mailproxy/users/?recurse")
        {
            Interlocked.Increment(ref _pinLoads);
        }
        else if (target == "/v1/kv/mailproxy/domains/?recurse")
        {
            Interlocked.Increment(ref _domainLoads);
        }
    }
}
