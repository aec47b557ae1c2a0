namespace MailProxy.Directory;

/// <summary>
/// A secret that is encrypted while it is cached, which can be for hours. Only the client's own password decrypts the secret, so nobody else who reads the
/// memory can use it. Each session decrypts a copy for itself, and clears this copy after use.
/// </summary>
public sealed class SealedSecret
{
    private const int NonceOctets = 12;
    private const int TagOctets = 16;

    // Secrets are encrypted with both the client's password and this key, which only this process knows. The password alone would not protect the secret,
    // because passwords can be guessed.
    private static readonly byte[] Key = RandomNumberGenerator.GetBytes(32);

    private readonly byte[] _sealed;

    private SealedSecret(byte[] octets) => _sealed = octets;

    /// <summary>Encrypts a copy of <paramref name="secret"/>. The caller must wipe the original from memory.</summary>
    /// <param name="by">The client's password. The encryption key is made from it.</param>
    public static SealedSecret Seal(ReadOnlySpan<byte> secret, Secret by)
    {
        var octets = new byte[NonceOctets + TagOctets + secret.Length];
        RandomNumberGenerator.Fill(octets.AsSpan(0, NonceOctets));
        using var cipher = CipherOf(by);
        cipher.Encrypt(octets.AsSpan(0, NonceOctets), secret, octets.AsSpan(NonceOctets + TagOctets), octets.AsSpan(NonceOctets, TagOctets));
        return new SealedSecret(octets);
    }

    /// <summary>Decrypts the secret into a copy that the caller must dispose.</summary>
    /// <exception cref="CryptographicException">The given password is not the one with which the secret was encrypted.</exception>
    public Secret Open(Secret by)
    {
        var secret = new byte[_sealed.Length - NonceOctets - TagOctets];
        using var cipher = CipherOf(by);
        cipher.Decrypt(_sealed.AsSpan(0, NonceOctets), _sealed.AsSpan(NonceOctets + TagOctets), _sealed.AsSpan(NonceOctets, TagOctets), secret);
        return new Secret(secret);
    }

    public override string ToString() => "***";

    private static AesGcm CipherOf(Secret by)
    {
        ArgumentNullException.ThrowIfNull(by);
        Span<byte> key = stackalloc byte[HMACSHA256.HashSizeInBytes];
        HMACSHA256.HashData(Key, by.Octets.Span, key);
        var cipher = new AesGcm(key, TagOctets);
        CryptographicOperations.ZeroMemory(key);
        return cipher;
    }
}
