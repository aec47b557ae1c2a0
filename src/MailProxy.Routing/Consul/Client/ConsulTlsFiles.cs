using MailProxy.Transport.Tls;

namespace MailProxy.Routing.Consul.Client;

/// <summary>Follows the CAs and the client certificate for Consul. While changed files are invalid, the old ones stay in use.</summary>
internal sealed class ConsulTlsFiles(ConsulAddress address, ConsulOptions options, TimeProvider time)
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(5);

    private long _lookedAt = time.GetTimestamp();
    private string _digest = DigestOf(options);

    /// <exception cref="ConsulException">A file with certificates or keys cannot be used.</exception>
    public static HttpMessageHandler CreateHandler(ConsulAddress address, ConsulOptions options, TimeProvider time)
    {
        if (options is { CaFile: "", CaPath: "", ClientCertificate: "" })
        {
            return RenewedHandler.Of(() => ConsulHandler.Create(address, options));
        }

        // The digest comes first, so that a change during the loading is noticed.
        var files = new ConsulTlsFiles(address, options, time);
        return new RenewedHandler(ConsulHandler.Create(address, options), files.Renew, HostResolver.Shared);
    }

    private static string DigestOf(ConsulOptions options)
    {
        var inFolder = options is { CaFile: "", CaPath.Length: > 0 } ? System.IO.Directory.GetFiles(options.CaPath) : [];
        string[] files = [options.CaFile, options.ClientCertificate, options.ClientKey, .. inFolder.Order(StringComparer.Ordinal)];
        return TlsFileDigest.Of(files.Where(static file => file.Length > 0));
    }

    private SocketsHttpHandler? Renew(bool hasLostAddress)
    {
        if (!hasLostAddress && time.GetElapsedTime(_lookedAt) < LookEvery)
        {
            return null;
        }

        _lookedAt = time.GetTimestamp();
        try
        {
            var digest = DigestOf(options);
            var next = digest == _digest && !hasLostAddress ? null : ConsulHandler.Create(address, options);
            _digest = digest;
            return next;
        }
        catch (Exception exception) when (exception is ConsulException or IOException or UnauthorizedAccessException or ArgumentException)
        {
            // A certificate and its key are not replaced at the same moment.
            return null;
        }
    }
}
