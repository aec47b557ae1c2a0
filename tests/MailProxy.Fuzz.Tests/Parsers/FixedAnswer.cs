using System.Net;

namespace MailProxy.Fuzz.Tests.Parsers;

/// <summary>Stands for an HTTP server that answers every request with the same body.</summary>
internal sealed class FixedAnswer(byte[] body) : HttpMessageHandler
{
    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
        Task.FromResult(new HttpResponseMessage(HttpStatusCode.OK) { Content = new ByteArrayContent(body), Headers = { { "X-Consul-Index", "1" } } });
}
