using MailProxy.Directory.Providers.OAuth;

namespace MailProxy.Directory;

/// <summary>
/// Makes HTTP connections to a service that the operator has configured. The service's certificate and host name are always verified. Redirects are not
/// followed, because the operator trusts only the configured URL.
/// </summary>
internal static class ServiceHttp
{
    /// <summary>Creates the handler that opens the connections. The method throws if the file with the CAs cannot be read.</summary>
    /// <param name="authorities">A PEM file with the accepted CAs, or an empty text for the system's CAs.</param>
    public static SocketsHttpHandler CreateHandler(int connections, TimeSpan timeout, string authorities)
    {
        var handler = new SocketsHttpHandler
        {
            MaxConnectionsPerServer = connections,
            ConnectTimeout = timeout,
            ConnectCallback = Dialer.ConnectHttpAsync,

            // A connection is replaced after this time, because the host name may point to another IP address by then.
            PooledConnectionLifetime = TimeSpan.FromMinutes(2),

            // nginx closes idle connections after 75 s, so the proxy closes them earlier. If a server has already closed a connection (Apache: after 5 s), the
            // handler repeats the request on a new connection.
            PooledConnectionIdleTimeout = TimeSpan.FromSeconds(60),
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
        };
        if (authorities.Length > 0)
        {
            var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
            policy.CustomTrustStore.AddRange(LoadAuthorities(authorities));
            handler.SslOptions.CertificateChainPolicy = policy;
        }

        return handler;
    }

    /// <summary>Returns the reason why the file with the CAs cannot be used. Returns null if the file can be used, or if no file is configured.</summary>
    public static string? FindProblem(string authorities) => authorities.Length == 0 ? null : FindFileProblem(authorities, () => LoadAuthorities(authorities));

    /// <summary>Returns the reason why a configured file cannot be used, or null if it can be used.</summary>
    public static string? FindFileProblem(string file, Action load)
    {
        try
        {
            load();
            return null;
        }
        catch (Exception exception)
            when (exception is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException or IssuerFaultException)
        {
            return $"'{file}' cannot be used: {exception.Message}";
        }
    }

    private static X509Certificate2Collection LoadAuthorities(string path)
    {
        var all = new X509Certificate2Collection();
        all.ImportFromPemFile(path);
        return all.Count > 0 ? all : throw new CryptographicException("it holds no certificate.");
    }
}
