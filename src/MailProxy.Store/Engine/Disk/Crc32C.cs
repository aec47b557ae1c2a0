using System.Numerics;

namespace MailProxy.Store.Engine.Disk;

/// <summary>The checksum CRC-32C (RFC 3720 B.4), which processors compute in hardware.</summary>
internal static class Crc32C
{
    /// <param name="before">The checksum of the octets that precede these.</param>
    public static uint Of(ReadOnlySpan<byte> octets, uint before = 0)
    {
        var crc = ~before;
        for (; octets.Length >= sizeof(ulong); octets = octets[sizeof(ulong)..])
        {
            crc = BitOperations.Crc32C(crc, BinaryPrimitives.ReadUInt64LittleEndian(octets));
        }

        foreach (var octet in octets)
        {
            crc = BitOperations.Crc32C(crc, octet);
        }

        return ~crc;
    }
}
