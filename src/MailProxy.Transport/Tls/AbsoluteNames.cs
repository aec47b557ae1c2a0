namespace MailProxy.Transport.Tls;

/// <summary>
/// Keeps the dot at the end of an absolute host name out of TLS. Neither SNI (RFC 6066 3) nor a certificate has that dot, and servers written in Go refuse it.
/// DNS still gets the dot. Other projects compile this file too.
/// </summary>
internal sealed class AbsoluteNames(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    public static string ForTls(string host) => host is [_, .., '.'] ? host[..^1] : host;

    // SocketsHttpHandler takes the name for TLS from the header Host.
    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (request.RequestUri is { Scheme: "https", IdnHost: [.., '.'] } url)
        {
            request.Headers.Host = url.IsDefaultPort || request.Headers.Host == url.Host ? ForTls(url.IdnHost) : $"{ForTls(url.IdnHost)}:{url.Port}";
        }

        return base.SendAsync(request, cancellationToken);
    }
}
