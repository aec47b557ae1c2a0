using System.Security.Cryptography;

namespace MailProxy.Certificates.Acme;

/// <summary>
/// Encrypts what ACME keeps in Consul and on the disk, with the key of <c>Acme:KeyFile</c>. The form is: a version (1 octet), the nonce, the tag, and a value
/// as JSON, encrypted by AES-256-GCM.
/// </summary>
internal sealed class AcmeSeal
{
    private const byte Version = 1;
    private const int NonceOctets = 12;
    private const int TagOctets = 16;
    private const int HeadOctets = 1 + NonceOctets + TagOctets;

    private readonly byte[] _secret;

    /// <exception cref="IOException">The key cannot be read.</exception>
    public AcmeSeal(AcmeOptions options)
    {
        var (material, problem) = KeyFile.Read(options.KeyFile);
        _secret = HKDF.DeriveKey(HashAlgorithmName.SHA256, material ?? throw new IOException(problem), 32, info: "MailProxy ACME"u8.ToArray());
    }

    /// <summary>Returns a text that only the holders of the key can derive from this one.</summary>
    public string ProofOf(string text) =>
        Convert.ToHexStringLower(HKDF.Expand(HashAlgorithmName.SHA256, _secret, 32, Encoding.UTF8.GetBytes($"proof {text}")));

    public byte[] Seal<T>(T value)
    {
        var plain = JsonSerializer.SerializeToUtf8Bytes(value);
        byte[] stored = [Version, .. RandomNumberGenerator.GetBytes(NonceOctets), .. new byte[TagOctets + plain.Length]];
        using var cipher = new AesGcm(_secret, TagOctets);
        cipher.Encrypt(stored.AsSpan(1, NonceOctets), plain, stored.AsSpan(HeadOctets), stored.AsSpan(1 + NonceOctets, TagOctets));
        return stored;
    }

    /// <summary>Returns null if another key has sealed the octets, or if they are damaged.</summary>
    public T? Open<T>(byte[]? stored)
        where T : class
    {
        if (stored is not [Version, ..] || stored.Length <= HeadOctets)
        {
            return null;
        }

        try
        {
            var plain = new byte[stored.Length - HeadOctets];
            using var cipher = new AesGcm(_secret, TagOctets);
            cipher.Decrypt(stored.AsSpan(1, NonceOctets), stored.AsSpan(HeadOctets), stored.AsSpan(1 + NonceOctets, TagOctets), plain);
            return JsonSerializer.Deserialize<T>(plain);
        }
        catch (AuthenticationTagMismatchException)
        {
            return null;
        }
    }
}
