using System.Collections.Concurrent;

namespace MailProxy.Http.Users;

/// <summary>
/// Remembers the servers that answer with HTTP/1.0. They close the connection after each answer without saying so (RFC 9112 9.3).
/// <see cref="SocketsHttpHandler"/> would use such a connection again. The next request would then fail if it has a body.
/// </summary>
internal sealed class ClosingServers
{
    private readonly ConcurrentDictionary<string, bool> _servers = new(StringComparer.Ordinal);

    public bool Contains(string server) => _servers.ContainsKey(server);

    /// <summary>
    /// Records whether the server answered with HTTP/1.0. Call this before the client gets the response, because the client may then send its next request.
    /// </summary>
    public void Note(string server, HttpResponseMessage response)
    {
        if (response.Version == HttpVersion.Version10)
        {
            _servers.TryAdd(server, true);
        }
        else if (Contains(server))
        {
            _servers.TryRemove(server, out _);
        }
    }
}
