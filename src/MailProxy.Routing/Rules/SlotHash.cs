using System.Buffers.Binary;

namespace MailProxy.Routing.Rules;

/// <summary>Finds the slot of a user. All users of a slot live on the same store, if no other rule names a store for them.</summary>
public static class SlotHash
{
    /// <summary>
    /// Returns the first 32 bits of the SHA-256 of the user's name, modulo the number of slots. The name is in UTF-8, and the bits are read as big-endian.
    /// </summary>
    public static int SlotOf(string user, int count)
    {
        Span<byte> digest = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(Encoding.UTF8.GetBytes(user), digest);
        return (int)(BinaryPrimitives.ReadUInt32BigEndian(digest) % (uint)count);
    }
}
