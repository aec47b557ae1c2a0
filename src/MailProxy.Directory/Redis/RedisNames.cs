namespace MailProxy.Directory.Redis;

/// <summary>
/// Builds the names of the Redis keys that hold the counts which all nodes share. The names are hashes, made with a secret key that only the nodes know. So
/// user names, IP addresses and passwords never appear in Redis, in its backups or in its network traffic.
/// </summary>
internal sealed class RedisNames(byte[] key)
{
    // The number of bits of a password's hash that Redis gets. 24 bits are too few to find out the password, even with the secret key. They are enough to
    // recognise a repeated password, because two passwords collide with a chance of only 1 in 16 million.
    private const int PasswordBits = 24;

    /// <summary>Returns the name of a count. The name ends with a hash of 128 bits in hexadecimal.</summary>
    /// <param name="parts">The values that identify the count, such as the user and the address. The order of the values must always be the same.</param>
    public string Of(string kind, params ReadOnlySpan<string> parts)
    {
        using var hash = IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, key);
        Append(hash, Encoding.UTF8.GetBytes(kind));
        foreach (var part in parts)
        {
            Append(hash, Encoding.UTF8.GetBytes(part));
        }

        Span<byte> digest = stackalloc byte[HMACSHA256.HashSizeInBytes];
        hash.GetHashAndReset(digest);
        return $"mailproxy:{kind}:{Convert.ToHexStringLower(digest[..16])}";
    }

    /// <summary>
    /// Returns a few bits of a password's hash. Redis uses these bits to recognise a password that was tried before for the same user from the same IP address.
    /// </summary>
    /// <param name="mark">The password. SCRAM, CRAM-MD5 and APOP do not send the password, so for them pass a value that is unique to this login.</param>
    public int Guess(string owner, ReadOnlySpan<byte> mark)
    {
        using var hash = IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, key);
        Append(hash, "password"u8);
        Append(hash, Encoding.UTF8.GetBytes(owner));
        Append(hash, mark);
        Span<byte> digest = stackalloc byte[HMACSHA256.HashSizeInBytes];
        hash.GetHashAndReset(digest);
        return (int)(BinaryPrimitives.ReadUInt32BigEndian(digest) >> (32 - PasswordBits));
    }

    private static void Append(IncrementalHash hash, ReadOnlySpan<byte> part)
    {
        Span<byte> length = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(length, part.Length);
        hash.AppendData(length);
        hash.AppendData(part);
    }
}
