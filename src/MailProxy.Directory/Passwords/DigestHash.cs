namespace MailProxy.Directory.Passwords;

// {SHA...}  value = encoded(digest(password))                      RFC 2307 5.3; longer digests have the same form
// {SSHA...} value = encoded(digest(password salt) salt)            all octets after the digest are the salt

internal sealed class DigestHash : PasswordHash
{
    private const int LongestDigest = 64;

    private readonly HashAlgorithmName _algorithm;
    private readonly byte[] _digest;
    private readonly byte[] _salt;

    private DigestHash(string scheme, HashAlgorithmName algorithm, byte[] digest, byte[] salt)
        : base(scheme)
    {
        _algorithm = algorithm;
        _digest = digest;
        _salt = salt;
    }

    internal override bool IsCheap => true;

    public static bool IsScheme(string scheme) => Describe(scheme).Size > 0;

    public static DigestHash? TryParse(string scheme, string? encoding, string value)
    {
        (var algorithm, var size, var salted) = Describe(scheme);
        if (Decode(value, encoding, salted ? 0 : size) is not { } octets)
        {
            return null;
        }

        var fits = salted ? octets.Length > size && octets.Length <= size + PasswordLimits.SaltOctets : octets.Length == size;
        return fits ? new DigestHash(scheme, algorithm, octets[..size], octets[size..]) : null;
    }

    /// <summary>
    /// Returns true if the stored text is a salted digest in the form that slappasswd and doveadm write. This check is fast and allocates no memory. If the
    /// result is false, the text may still be valid: only <see cref="TryParse"/> can tell.
    /// </summary>
    public static bool IsUsual(ReadOnlySpan<byte> stored)
    {
        var size = stored.StartsWith("{SSHA512}"u8) ? 64 : stored.StartsWith("{SSHA256}"u8) ? 32 : stored.StartsWith("{SSHA}"u8) ? 20 : 0;
        var value = stored[(stored.IndexOf((byte)'}') + 1)..];
        return size > 0 && stored.Length <= PasswordLimits.StoredCharacters && !value.ContainsAnyInRange((byte)0, (byte)' ')
            && Base64.IsValid(value, out var length) && length > size && length <= size + PasswordLimits.SaltOctets;
    }

    private protected override bool Matches(ReadOnlySpan<byte> password)
    {
        Span<byte> digest = stackalloc byte[LongestDigest];
        using var hash = IncrementalHash.CreateHash(_algorithm);
        hash.AppendData(password);
        hash.AppendData(_salt);
        var size = hash.GetHashAndReset(digest);
        return CryptographicOperations.FixedTimeEquals(digest[..size], _digest);
    }

    private static (HashAlgorithmName Algorithm, int Size, bool Salted) Describe(string scheme) => scheme switch
    {
        "MD5" or "LDAP-MD5" or "PLAIN-MD5" or "MD5RAW" => (HashAlgorithmName.MD5, 16, false),
        "SMD5" => (HashAlgorithmName.MD5, 16, true),
        "SHA" or "SHA1" => (HashAlgorithmName.SHA1, 20, false),
        "SSHA" => (HashAlgorithmName.SHA1, 20, true),
        "SHA256" => (HashAlgorithmName.SHA256, 32, false),
        "SSHA256" => (HashAlgorithmName.SHA256, 32, true),
        "SHA384" => (HashAlgorithmName.SHA384, 48, false),
        "SSHA384" => (HashAlgorithmName.SHA384, 48, true),
        "SHA512" => (HashAlgorithmName.SHA512, 64, false),
        "SSHA512" => (HashAlgorithmName.SHA512, 64, true),
        _ => (default, 0, false),
    };

    /// <param name="encoding">The encoding that follows the scheme's name, such as HEX in <c>{SHA256.HEX}</c>, or null if none follows.</param>
    /// <param name="hexSize">
    /// The length of the digest in octets, or 0 if the value is never hexadecimal. If no encoding is named, a value with exactly twice this many characters is
    /// read as hexadecimal, as in doveadm.
    /// </param>
    private static byte[]? Decode(string value, string? encoding, int hexSize) =>
        EncodedText.Decode(value, encoding ?? (hexSize > 0 && value.Length == hexSize * 2 ? "HEX" : "B64"));
}
