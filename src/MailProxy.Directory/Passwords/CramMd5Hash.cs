using System.Numerics;

namespace MailProxy.Directory.Passwords;

// {CRAM-MD5} or {HMAC-MD5}: hex(outer inner)
// outer = the state of MD5 after the password XOR 0x5c        RFC 2104; four little-endian words
// inner = the state of MD5 after the password XOR 0x36

/// <summary>
/// The hash that Dovecot stores for CRAM-MD5. Postfixadmin's example configuration also writes this hash. Somebody who steals the hash can log in by CRAM-MD5
/// without the password.
/// </summary>
internal sealed class CramMd5Hash : PasswordHash
{
    private const int BlockOctets = 64;
    private const int StateOctets = 16;

    // The constants of MD5 (RFC 1321 3.4). Sines holds 2^32 times the absolute sine of the numbers 1 to 64. Shifts holds the number of bits by which each step
    // rotates.
    private static readonly uint[] Sines = [.. Enumerable.Range(1, 64).Select(step => (uint)(4294967296.0 * Math.Abs(Math.Sin(step))))];
    private static readonly int[] Shifts = [7, 12, 17, 22, 5, 9, 14, 20, 4, 11, 16, 23, 6, 10, 15, 21];

    private readonly byte[] _states;

    private CramMd5Hash(string scheme, byte[] states)
        : base(scheme) => _states = states;

    internal override bool IsCheap => true;

    public static bool IsScheme(string scheme) => scheme is "CRAM-MD5" or "HMAC-MD5";

    public static CramMd5Hash? TryParse(string scheme, string value) =>
        EncodedText.Decode(value, "HEX") is { Length: 2 * StateOctets } states ? new CramMd5Hash(scheme, states) : null;

    [SuppressMessage("Security", "CA5351", Justification = "The scheme is of MD5; nobody is given a new one.")]
    private protected override bool Matches(ReadOnlySpan<byte> password)
    {
        Span<byte> key = stackalloc byte[BlockOctets];
        key.Clear();
        if (password.Length > BlockOctets)
        {
            MD5.HashData(password, key);
        }
        else
        {
            password.CopyTo(key);
        }

        Span<byte> states = stackalloc byte[2 * StateOctets];
        StateAfter(key, 0x5c, states);
        StateAfter(key, 0x36, states[StateOctets..]);
        CryptographicOperations.ZeroMemory(key);
        return CryptographicOperations.FixedTimeEquals(states, _states);
    }

    // MD5's block function (RFC 1321 3.4). It is implemented here because .NET does not expose MD5's internal state after one block.
    private static void StateAfter(ReadOnlySpan<byte> key, byte pad, Span<byte> state)
    {
        Span<uint> words = stackalloc uint[16];
        for (var i = 0; i < words.Length; i++)
        {
            words[i] = BinaryPrimitives.ReadUInt32LittleEndian(key[(4 * i)..]) ^ (pad * 0x01010101u);
        }

        var (a, b, c, d) = (0x67452301u, 0xefcdab89u, 0x98badcfeu, 0x10325476u);
        for (var step = 0; step < 64; step++)
        {
            var (mixed, word) = (step / 16) switch
            {
                0 => ((b & c) | (~b & d), step),
                1 => ((d & b) | (~d & c), (5 * step) + 1),
                2 => (b ^ c ^ d, (3 * step) + 5),
                _ => (c ^ (b | ~d), 7 * step),
            };
            var turned = BitOperations.RotateLeft(a + mixed + Sines[step] + words[word % 16], Shifts[(step / 16 * 4) + (step % 4)]);
            (a, b, c, d) = (d, b + turned, b, c);
        }

        BinaryPrimitives.WriteUInt32LittleEndian(state, a + 0x67452301u);
        BinaryPrimitives.WriteUInt32LittleEndian(state[4..], b + 0xefcdab89u);
        BinaryPrimitives.WriteUInt32LittleEndian(state[8..], c + 0x98badcfeu);
        BinaryPrimitives.WriteUInt32LittleEndian(state[12..], d + 0x10325476u);
        words.Clear();
    }
}
