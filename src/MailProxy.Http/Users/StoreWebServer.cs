namespace MailProxy.Http.Users;

/// <summary>The web server at one address of a store.</summary>
internal sealed class StoreWebServer(string address, int port)
{
    private volatile bool _closesConnections;

    /// <summary>The beginning of the server's URLs. An IPv6 address is in brackets (RFC 3986 3.2.2).</summary>
    public string Prefix { get; } = address.Contains(':', StringComparison.Ordinal) ? $"http://[{address}]:{port}/" : $"http://{address}:{port}/";

    /// <summary>The parsed <see cref="Prefix"/>, or null if the address is no valid host.</summary>
    public Uri? Url => field ??= Uri.TryCreate(Prefix, UriKind.Absolute, out var url) ? url : null;

    /// <summary>
    /// True if the server's last response was HTTP/1.0. Such a server closes the connection after each response without saying so (RFC 9112 9.3).
    /// <see cref="SocketsHttpHandler"/> would send the next request on that connection, and a request with a body would fail.
    /// </summary>
    public bool ClosesConnections => _closesConnections;

    /// <summary>Call this before the client gets the response, because the client may then send its next request.</summary>
    public void Note(HttpResponseMessage response)
    {
        // All threads read the field, so it is written only when it changes.
        if ((response.Version == HttpVersion.Version10) != _closesConnections)
        {
            _closesConnections = response.Version == HttpVersion.Version10;
        }
    }
}
