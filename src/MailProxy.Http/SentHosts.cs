namespace MailProxy.Http;

internal static class SentHosts
{
    /// <summary>
    /// The header Host as the client wrote it, and as browsers write it in Origin. <see cref="HttpRequest.Host"/> decodes a name such as xn--bcher-kva.example
    /// (RFC 3492), and throws if it cannot.
    /// </summary>
    public static HostString SentHost(this HttpRequest request) => new(request.Headers.Host.ToString());
}
