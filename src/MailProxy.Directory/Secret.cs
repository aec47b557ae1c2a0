namespace MailProxy.Directory;

/// <summary>
/// A password or token. ToString returns only <c>***</c>, so that no log can show the secret. The memory of the secret is cleared when the object is disposed.
/// </summary>
public sealed class Secret(byte[] octets) : IDisposable
{
    /// <summary>The secret in UTF-8, or empty after the object was disposed.</summary>
    public ReadOnlyMemory<byte> Octets { get; private set; } = octets;

    public override string ToString() => "***";

    public void Dispose()
    {
        CryptographicOperations.ZeroMemory(octets);
        Octets = default;
    }
}
