using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace MailProxy.Proxy.Attempts;

/// <summary>Hashes that are the same in each process, unlike a string's own.</summary>
internal static class StableHash
{
    public static ulong NewSeed() => BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));

    /// <summary>The finalizer of SplitMix64, which spreads each bit of its input over the whole result.</summary>
    public static ulong Combine(ulong parent, ulong part)
    {
        var key = (parent * 0x9E37_79B9_7F4A_7C15) + part;
        key = (key ^ (key >> 30)) * 0xBF58_476D_1CE4_E5B9;
        key = (key ^ (key >> 27)) * 0x94D0_49BB_1331_11EB;
        return key ^ (key >> 31);
    }

    /// <summary>Ignores case. Without the seed, nobody can choose a name that has the hash of another.</summary>
    public static ulong Of(ReadOnlySpan<char> name, ulong seed)
    {
        // Four characters at a time, because a login takes a dozen hashes. The last four may overlap those before.
        var hash = seed + ((ulong)name.Length << 56);
        if (name.Length < 4)
        {
            foreach (var character in name)
            {
                hash = Mix(hash, char.ToLowerInvariant(character));
            }

            return Combine(hash, seed);
        }

        foreach (var four in MemoryMarshal.Cast<char, ulong>(name[..^1]))
        {
            hash = Mix(hash, ToLower(four));
        }

        return Combine(Mix(hash, ToLower(MemoryMarshal.Read<ulong>(MemoryMarshal.AsBytes(name[^4..])))), seed);
    }

    /// <summary>The same at each proxy.</summary>
    public static int Of(string name) => (int)Of(name, seed: 0);

    /// <summary>One of 32 bits.</summary>
    public static uint BitOf(string name) => 1U << (Of(name) & 31);

    private static ulong Mix(ulong hash, ulong part)
    {
        var product = (hash ^ part) * 0x9E37_79B9_7F4A_7C15;
        return product ^ (product >> 32);
    }

    private static ulong ToLower(ulong four)
    {
        const ulong Each = 0x0001_0001_0001_0001;
        if ((four & (0xFF80 * Each)) != 0)
        {
            return ToLowerBeyondAscii(four);
        }

        // Bit 7 of a sum says whether the character has reached 'A', or has passed 'Z'.
        var isUpper = ((four + ((0x80 - 'A') * Each)) ^ (four + ((0x7F - 'Z') * Each))) & (0x80 * Each);
        return four | (isUpper >> 2);
    }

    private static ulong ToLowerBeyondAscii(ulong four)
    {
        ulong lower = 0;
        for (var shift = 0; shift < 64; shift += 16)
        {
            lower |= (ulong)char.ToLowerInvariant((char)(four >> shift)) << shift;
        }

        return lower;
    }
}
