namespace MailProxy.Directory.Passwords;

// {ARGON2ID}, {ARGON2I} or {ARGON2} (OpenLDAP's name for both):
// "$argon2id$v=19$m=" KiB ",t=" passes ",p=" lanes "$" base64(salt) "$" base64(hash)     without padding

/// <summary>An Argon2 hash (RFC 9106) in the form that doveadm, PHP and libsodium write.</summary>
internal sealed class Argon2Hash : PasswordHash
{
    // Only version 1.3 of Argon2 is accepted (RFC 9106 3.1).
    private const string Version = "v=19";

    // libsodium's least length of a hash. Every known program writes at least as much.
    private const int ShortestHash = 16;

    private readonly string _encoded;

    private Argon2Hash(string scheme, int memory, string encoded)
        : base(scheme) => (Memory, _encoded) = (memory, encoded);

    internal override int Memory { get; }

    public static bool IsScheme(string scheme) => scheme is "ARGON2ID" or "ARGON2I" or "ARGON2";

    public static Argon2Hash? TryParse(string scheme, string value)
    {
        var isArgon2Id = scheme == "ARGON2ID" || (scheme == "ARGON2" && value.StartsWith("$argon2id$", StringComparison.Ordinal));
        return value.Split('$') is ["", var name, Version, var costs, var salt, var hash]
            && name == (isArgon2Id ? "argon2id" : "argon2i")
            && costs.Split(',') is [var m, var t, var p]
            && TryRead(m, "m=", 8, PasswordLimits.Argon2Memory, out var memory)
            && TryRead(t, "t=", 1, PasswordLimits.Argon2Passes, out var passes)
            && TryRead(p, "p=", 1, PasswordLimits.Argon2Lanes, out var lanes)
            && memory >= 8 * lanes
            && Decode(salt) is { Length: >= 8 and <= PasswordLimits.SaltOctets } saltOctets
            && Decode(hash) is { Length: >= ShortestHash and <= 64 } hashOctets
            ? new Argon2Hash(scheme, memory, $"${name}${Version}$m={memory},t={passes},p={lanes}${Encode(saltOctets)}${Encode(hashOctets)}")
            : null;
    }

    // No account has an empty password.
    private protected override bool Matches(ReadOnlySpan<byte> password) => !password.IsEmpty && LibSodium.Verify(_encoded, password);

    private static string Encode(byte[] octets) => Convert.ToBase64String(octets).TrimEnd('=');

    private static bool TryRead(string text, string name, int least, int most, out int value)
    {
        value = 0;
        return text.StartsWith(name, StringComparison.Ordinal)
            && int.TryParse(text.AsSpan(name.Length), NumberStyles.None, CultureInfo.InvariantCulture, out value) && value >= least && value <= most;
    }

    private static byte[]? Decode(string text) => text.Contains('.', StringComparison.Ordinal) ? null : AdaptedBase64.Decode(text.Replace('+', '.'));
}
