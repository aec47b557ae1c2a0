namespace MailProxy.Transport.Tls;

/// <summary>The CAs' signed answers that certificates are not revoked (RFC 6960). A server sends them in its handshakes. This class is thread-safe.</summary>
public sealed class OcspStaples
{
    private readonly ConcurrentDictionary<string, (byte[] Answer, DateTimeOffset End)> _byThumbprint = new(StringComparer.Ordinal);

    /// <param name="end">The time from which clients would refuse the answer.</param>
    public void Set(string thumbprint, byte[] answer, DateTimeOffset end) => _byThumbprint[thumbprint] = (answer, end);

    public void Remove(string thumbprint) => _byThumbprint.TryRemove(thumbprint, out _);

    /// <summary>Returns the answer for a certificate, or null if there is none that is still valid.</summary>
    public byte[]? Find(string thumbprint, DateTimeOffset now) =>
        _byThumbprint.TryGetValue(thumbprint, out var staple) && now < staple.End ? staple.Answer : null;
}
