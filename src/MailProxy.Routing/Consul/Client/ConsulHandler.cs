using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using MailProxy.Transport.Tls;

namespace MailProxy.Routing.Consul.Client;

/// <summary>Creates the HTTP handler for an agent's address, which may be a TCP port or a unix socket. The handler never follows redirects.</summary>
internal static class ConsulHandler
{
    // Consul accepts 200 connections from one IP address. This process uses fewer, because other processes may connect from the same address.
    private const int MaxConnections = 32;

    /// <exception cref="ConsulException">A file with certificates or keys cannot be used.</exception>
    public static SocketsHttpHandler Create(ConsulAddress address, ConsulOptions options)
    {
        var handler = new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseProxy = false,
            UseCookies = false,
            AutomaticDecompression = System.Net.DecompressionMethods.GZip,
            MaxConnectionsPerServer = MaxConnections + options.MoreConnections,
            MaxResponseDrainSize = 4_096,
            PooledConnectionLifetime = KeptConnections.GreatestAge,
            ConnectTimeout = TimeSpan.FromSeconds(5),
            ConnectCallback = new ConsulDialer().ConnectAsync,
        };
        if (address.SocketPath is { } path)
        {
            handler.ConnectCallback = (_, cancellationToken) => ConnectUnixAsync(path, cancellationToken);
        }

        if (options.CaFile.Length != 0)
        {
            handler.SslOptions.CertificateChainPolicy = TrustOnly(Authorities([options.CaFile]));
        }
        else if (options.CaPath.Length != 0)
        {
            handler.SslOptions.CertificateChainPolicy = TrustOnly(Authorities(System.IO.Directory.GetFiles(options.CaPath)));
        }

        if (options.ServerName.Length != 0)
        {
            // This callback checks the certificate for the name in the setting ServerName, and not for the host in Consul's address.
            handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, _, errors) => certificate is X509Certificate2 shown
                && (errors & ~SslPolicyErrors.RemoteCertificateNameMismatch) == SslPolicyErrors.None && shown.MatchesHostname(options.ServerName);
        }

        if (options.ClientCertificate.Length != 0)
        {
            handler.SslOptions.ClientCertificateContext = ClientIdentity(options);
        }

        return handler;
    }

    private static X509Certificate2Collection Authorities(string[] files)
    {
        var authorities = new X509Certificate2Collection();
        foreach (var file in files)
        {
            try
            {
                authorities.ImportFromPemFile(file);
            }
            catch (Exception e) when (e is CryptographicException or IOException or UnauthorizedAccessException)
            {
                throw new ConsulException(ConsulFault.Permanent, $"the CA file {file} cannot be read: {e.Message}", 0, e);
            }
        }

        return authorities.Count != 0
            ? authorities
            : throw new ConsulException(
                ConsulFault.Permanent, $"there is no PEM certificate in {(files.Length == 0 ? "the folder of CA files" : string.Join(", ", files.Take(3)))}");
    }

    private static SslStreamCertificateContext ClientIdentity(ConsulOptions options)
    {
        try
        {
            return SslStreamChain.Load(options.ClientCertificate, options.ClientKey);
        }
        catch (Exception e) when (e is CryptographicException or IOException or UnauthorizedAccessException)
        {
            throw new ConsulException(
                ConsulFault.Permanent, $"the client certificate {options.ClientCertificate} with the key {options.ClientKey} cannot be used: {e.Message}", 0,
                e);
        }
    }

    private static X509ChainPolicy TrustOnly(X509Certificate2Collection authorities)
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.AddRange(authorities);
        return policy;
    }

    private static async ValueTask<Stream> ConnectUnixAsync(string path, CancellationToken cancellationToken)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
