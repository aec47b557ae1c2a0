using static MailProxy.Protocols.ProxyHeader.ProxyHeaderTlvType;

namespace MailProxy.Protocols.ProxyHeader;

/// <summary>
/// Reads the optional fields (TLVs) after the addresses of a binary header (proxy-protocol.txt 2.2): <c>*(type (1) length (2) value)</c>. Unknown types are
/// skipped.
/// </summary>
internal static class ProxyHeaderTlvs
{
    private const int TlvHead = 3;

    // The maximum length of a unique identifier in octets (proxy-protocol.txt 2.2.5).
    private const int UniqueIdLimit = 128;

    // The maximum length of a text in octets. Host names (RFC 1035 2.3.4), ALPN names (RFC 7301 3.1) and common names (RFC 5280 A) have at most 255 octets.
    private const int TextLimit = 255;

    // PP2_TYPE_SSL begins with the fields "client" (1 octet) and "verify" (4 octets). Nested TLVs follow these 5 octets.
    private const int SslHead = 5;
    internal const byte ClientSsl = 0x01;
    private const byte ClientCertificateConnection = 0x02;
    internal const byte ClientCertificateSession = 0x04;

    /// <summary>
    /// Returns a copy of <paramref name="forwarded"/> with the values from the TLVs in <paramref name="header"/>. <paramref name="start"/> is the position of
    /// the first TLV. Returns null if the TLVs are malformed, the checksum is wrong, or a known type occurs twice.
    /// </summary>
    public static ForwardedConnection? TryRead(ReadOnlySpan<byte> header, int start, ForwardedConnection forwarded)
    {
        var seen = new HashSet<byte>();
        for (var position = start; position < header.Length;)
        {
            if (!TryReadNext(header, ref position, out var type, out var value)
                || (Enum.IsDefined(type) && !seen.Add((byte)type)))
            {
                return null;
            }

            var added = type switch
            {
                Alpn => TryReadText(value, out var alpn) ? forwarded with { ApplicationProtocol = alpn } : null,
                Authority => TryReadText(value, out var authority) ? forwarded with { Authority = authority } : null,
                Crc32C => value.Length == ProxyHeaderChecksum.Length && ProxyHeaderChecksum.IsValid(header, position - value.Length) ? forwarded : null,
                UniqueId => value.Length <= UniqueIdLimit ? forwarded with { UniqueId = value.ToArray() } : null,
                Ssl => TryReadSsl(value, out var tls) ? forwarded with { Tls = tls } : null,
                _ => forwarded,
            };
            if (added is null)
            {
                return null;
            }

            forwarded = added;
        }

        return forwarded;
    }

    /// <summary>Returns false if the value is malformed. <paramref name="tls"/> is null if the client did not use TLS.</summary>
    private static bool TryReadSsl(ReadOnlySpan<byte> value, out ForwardedTls? tls)
    {
        tls = null;
        if (value.Length < SslHead)
        {
            return false;
        }

        var client = value[0];
        var hasCertificate = (client & (ClientCertificateConnection | ClientCertificateSession)) != 0;
        var read = new ForwardedTls { HasVerifiedCertificate = hasCertificate && BinaryPrimitives.ReadUInt32BigEndian(value[1..]) == 0 };
        for (var position = SslHead; position < value.Length;)
        {
            if (!TryReadNext(value, ref position, out var type, out var part))
            {
                return false;
            }

            if (type is not (SslVersion or SslCommonName or SslCipher))
            {
                continue;
            }

            if (!TryReadText(part, out var text))
            {
                return false;
            }

            read = type switch
            {
                SslVersion => read with { Version = text },
                SslCommonName => read with { CommonName = text },
                _ => read with { Cipher = text },
            };
        }

        tls = (client & ClientSsl) != 0 ? read : null;
        return true;
    }

    private static bool TryReadNext(ReadOnlySpan<byte> octets, ref int position, out ProxyHeaderTlvType type, out ReadOnlySpan<byte> value)
    {
        type = default;
        value = default;
        var rest = octets[position..];
        if (rest.Length < TlvHead)
        {
            return false;
        }

        type = (ProxyHeaderTlvType)rest[0];
        var length = BinaryPrimitives.ReadUInt16BigEndian(rest[1..]);
        if (rest.Length < TlvHead + length)
        {
            return false;
        }

        value = rest.Slice(TlvHead, length);
        position += TlvHead + length;
        return true;
    }

    private static bool TryReadText(ReadOnlySpan<byte> value, out string text)
    {
        text = "";
        if (value.Length > TextLimit || !Utf8.IsValid(value))
        {
            return false;
        }

        text = Encoding.UTF8.GetString(value);
        return !text.Any(char.IsControl);
    }
}

/// <summary>The types of TLVs that the proxy reads or writes (proxy-protocol.txt 2.2.1 to 2.2.9).</summary>
internal enum ProxyHeaderTlvType : byte
{
    Alpn = 0x01,
    Authority = 0x02,
    Crc32C = 0x03,
    UniqueId = 0x05,
    Ssl = 0x20,
    SslVersion = 0x21,
    SslCommonName = 0x22,
    SslCipher = 0x23,
}

/// <summary>TLS between the client and the load balancer (PP2_TYPE_SSL).</summary>
public sealed record ForwardedTls
{
    /// <summary>PP2_SUBTYPE_SSL_VERSION, for example <c>TLSv1.3</c>; it may be empty.</summary>
    public string Version { get; init; } = "";

    /// <summary>PP2_SUBTYPE_SSL_CIPHER, for example <c>TLS_AES_128_GCM_SHA256</c>; it may be empty.</summary>
    public string Cipher { get; init; } = "";

    /// <summary>PP2_SUBTYPE_SSL_CN: the common name in the client's certificate; empty if there is none.</summary>
    public string CommonName { get; init; } = "";

    /// <summary>True if the load balancer has verified the client's certificate, on this connection or in the session that the client resumed.</summary>
    public bool HasVerifiedCertificate { get; init; }
}
