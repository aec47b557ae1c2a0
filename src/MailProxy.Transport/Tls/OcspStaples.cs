namespace MailProxy.Transport.Tls;

/// <summary>
/// A cache of OCSP responses (RFC 6960), which a server staples to its handshakes to show that its certificates are not revoked. This class is thread-safe.
/// </summary>
public sealed class OcspStaples
{
    private readonly ConcurrentDictionary<string, (byte[] Answer, DateTimeOffset End)> _byThumbprint = new(StringComparer.Ordinal);

    /// <param name="end">The time at which the response expires.</param>
    public void Set(string thumbprint, byte[] answer, DateTimeOffset end) => _byThumbprint[thumbprint] = (answer, end);

    public void Remove(string thumbprint) => _byThumbprint.TryRemove(thumbprint, out _);

    /// <summary>Returns the OCSP response for a certificate, or null if there is none or it has expired.</summary>
    public byte[]? Find(string thumbprint, DateTimeOffset now) =>
        _byThumbprint.TryGetValue(thumbprint, out var staple) && now < staple.End ? staple.Answer : null;
}
