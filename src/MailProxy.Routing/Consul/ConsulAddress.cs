namespace MailProxy.Routing.Consul;

/// <summary>The address of a Consul agent, in any form that CONSUL_HTTP_ADDR allows.</summary>
/// <param name="BaseUri">The scheme, host and port for requests. For a unix socket, the host is only a placeholder.</param>
/// <param name="SocketPath">The path of the unix socket, or null if the agent listens on a TCP port.</param>
public sealed record ConsulAddress(Uri BaseUri, string? SocketPath)
{
    /// <summary>The address on which Consul's agents listen by default.</summary>
    public const string Default = "127.0.0.1:8500";

    private const string UnixScheme = "unix://";

    /// <summary>Reads <c>host:port</c>, <c>http(s)://host[:port]</c> or <c>unix:///path</c>.</summary>
    public static bool TryParse(string text, [NotNullWhen(true)] out ConsulAddress? address, [NotNullWhen(false)] out string? problem)
    {
        address = null;
        problem = null;
        if (text.StartsWith(UnixScheme, StringComparison.OrdinalIgnoreCase))
        {
            var path = text[UnixScheme.Length..];
            if (path.Length == 0 || path[0] != '/')
            {
                problem = $"'{text}' names no socket: write unix:///path/to/socket";
                return false;
            }

            address = new ConsulAddress(new Uri("http://consul.socket/"), path);
            return true;
        }

        var url = text.Contains("://", StringComparison.Ordinal) ? text : "http://" + text;

        // An IPv4 address may be in brackets too, so that a template such as [${HOST_IP}]:8500 works with both versions of IP.
        url = url.Split('[', ']') is [var before, var host, var after] && Uri.CheckHostName(host) == UriHostNameType.IPv4 ? before + host + after : url;
        if (!Uri.TryCreate(url, UriKind.Absolute, out var uri) || uri.Scheme is not ("http" or "https") || uri.Host.Length == 0
            || uri.PathAndQuery is not ("/" or "") || uri.UserInfo.Length != 0)
        {
            problem = $"'{text}' is not an agent's address: write host:port, http://host:port, https://host:port or unix:///path";
            return false;
        }

        address = new ConsulAddress(uri, null);
        return true;
    }

    public override string ToString() => SocketPath is null ? BaseUri.GetLeftPart(UriPartial.Authority) : UnixScheme + SocketPath;
}
