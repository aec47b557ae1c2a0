namespace MailProxy.Hosting.Systemd;

/// <summary>Compares the sockets that systemd has given to a proxy with the proxy's configuration.</summary>
internal static class SocketActivation
{
    /// <summary>Throws if systemd has given the proxy a socket that the proxy cannot use. Clients of that socket would wait for ever.</summary>
    public static void RequireUsed(GivenSockets given, ProxyConfig config, IMailTransport transport)
    {
        if (given.EndPoints.Any() && transport is not LinuxTransport)
        {
            throw new IOException("Sockets from systemd need the Linux transport. Remove the setting Transport, or disable mailproxy-proxy.socket.");
        }

        var wanted = config.Listeners.Select(listener => listener.EndPoint).Append(IPEndPoint.TryParse(config.Http.Listen ?? "", out var http) ? http : null);
        if (given.EndPoints.Except(wanted.OfType<IPEndPoint>().Select(given.For)).ToList() is [_, ..] unused)
        {
            throw new IOException(
                $"systemd listens on {string.Join(", ", unused)}, but no listener has this address. "
                + "Give the socket unit the addresses of the listeners: systemctl edit mailproxy-proxy.socket");
        }
    }
}
