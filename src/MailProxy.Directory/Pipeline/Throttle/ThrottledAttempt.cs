using MailProxy.Directory.Redis;

namespace MailProxy.Directory.Pipeline.Throttle;

/// <summary>A login attempt, with all data that is needed to count a wrong password.</summary>
/// <param name="Key">The user and the client's address. For a token, the key has a hash of the token in place of the user.</param>
/// <param name="User">The user's name as the client wrote it. The name may be empty if the client sent a token.</param>
/// <param name="Guess">The password or token. For SCRAM, CRAM-MD5 and APOP, which do not send the password, a value that is unique to this login.</param>
/// <param name="IsToken">True if the client sent a token. A wrong token must not delay the user, because it is not a guess at the user's password.</param>
/// <param name="Shared">Counts this attempt in Redis, together with the attempts at other nodes. Null if this node uses only its own counts.</param>
internal readonly record struct ThrottledAttempt(
    VisitorKey Key, string User, ReadOnlyMemory<byte> Guess, bool HasAddress, double Weight, bool IsToken, RedisAttempt? Shared)
{
    /// <summary>A hash of the password, used to detect concurrent attempts with the same password. The hash is valid only in this process.</summary>
    public int Mark { get; } = MarkOf(Guess.Span);

    /// <summary>True for SCRAM, CRAM-MD5 and APOP, where logins with the same password all look different.</summary>
    public bool IsProof => Weight < 1;

    private static int MarkOf(ReadOnlySpan<byte> guess)
    {
        var hash = default(HashCode);
        hash.AddBytes(guess);
        return hash.ToHashCode();
    }
}
