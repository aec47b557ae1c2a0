using System.Buffers.Binary;
using System.Text;

namespace MailProxy.Transport.Tests;

/// <summary>ClientHellos that no TLS library would send (RFC 8446 4.1.2, in the form of TLS 1.2 and earlier).</summary>
internal static class RawHello
{
    /// <summary>TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256.</summary>
    public const ushort ForEcdsa = 0xC02B;

    /// <summary>TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256.</summary>
    public const ushort ForRsa = 0xC02F;

    /// <summary>
    /// Builds a record with a ClientHello. The ClientHello has the version, a random value, one cipher suite and the server names (RFC 6066 3). It offers the
    /// curve P-256 and two signature algorithms. It has no session id and no compression.
    /// </summary>
    public static byte[] Of(ushort version, ushort cipher, params string[] names) => Of(version, cipher, names, []);

    /// <summary>A ClientHello of TLS 1.2 with so many octets of padding (RFC 7685).</summary>
    public static byte[] Padded(int octets) => Of(0x0303, ForEcdsa, [], Extension(21, new byte[octets]));

    /// <summary>Puts content into records of one type.</summary>
    public static byte[] Records(byte type, byte[] content, int each = 16_384) =>
        [.. content.Chunk(each).SelectMany(part => (byte[])[type, 3, 1, .. Number(part.Length), .. part])];

    private static byte[] Of(ushort version, ushort cipher, string[] names, byte[] last)
    {
        byte[] entries = [.. names.SelectMany(name => (byte[])[0, .. Number(name.Length), .. Encoding.ASCII.GetBytes(name)])];
        byte[] extensions =
            [.. names.Length == 0 ? [] : Extension(0, [.. Number(entries.Length), .. entries]), .. Extension(10, [0, 2, 0, 23]),
                .. Extension(13, [0, 4, 4, 3, 8, 4]), .. last];
        byte[] body = [.. Number(version), .. new byte[32], 0, .. Number(2), .. Number(cipher), 1, 0, .. Number(extensions.Length), .. extensions];
        byte[] message = [1, 0, .. Number(body.Length), .. body];
        return Records(22, message);
    }

    /// <summary>An unencrypted fatal alert (RFC 5246 7.2).</summary>
    public static byte[] Alert(byte description) => [21, 3, 3, 0, 2, 2, description];

    private static byte[] Extension(int type, byte[] content) => [.. Number(type), .. Number(content.Length), .. content];

    private static byte[] Number(int value)
    {
        var octets = new byte[2];
        BinaryPrimitives.WriteUInt16BigEndian(octets, (ushort)value);
        return octets;
    }
}
