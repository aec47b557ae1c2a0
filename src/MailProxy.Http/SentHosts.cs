namespace MailProxy.Http;

internal static class SentHosts
{
    /// <summary>
    /// Returns the Host header as the client sent it, which is also the form that browsers use in the Origin header. <see cref="HttpRequest.Host"/> is not
    /// suitable: it decodes Punycode names such as xn--bcher-kva.example (RFC 3492), and throws if the name is invalid.
    /// </summary>
    public static HostString SentHost(this HttpRequest request) => new(request.Headers.Host.ToString());
}
