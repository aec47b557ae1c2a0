using System.Net;
using MailProxy.Protocols.Milter;
using MailProxy.Protocols.ProxyHeader;
using MailProxy.Protocols.Sieve;
using MailProxy.Protocols.Tests.Fuzz;
using static MailProxy.Fuzz.Tests.Protocols.GrammarTarget;

namespace MailProxy.Fuzz.Tests.Protocols;

/// <summary>ManageSieve, milters and the PROXY protocol.</summary>
internal static class OtherGrammar
{
    // The TLV at the end of a written header: type, length and CRC.
    private const int ChecksumOctets = 7;

    public static FuzzTarget Target() => new GrammarTarget(["Sieve", "ProxyHeader"],
    [
        .. Oracles<SieveFuzzTests>(),
        .. Oracles<MilterFuzzTests>(),
        new("Sieve/*", (octets, _) => SieveResponse.TryRead(new(octets), new(65_536, 64), out var _, out var _)),
        new("Milter/HeaderField*", (octets, _) => HeaderFieldReader.Read(octets)),
        new("ProxyHeader/*Version1*", ProxyHeader),
        new(BinaryHeaders, ProxyHeader),
    ]);

    private static void ProxyHeader(byte[] octets, Random random)
    {
        ReadInPieces(octets, random, (in buffer, out result, out end) => With(
            ProxyHeaderReader.TryRead(buffer, out var read, out end), read is null ? null : (read with { UniqueId = default }, read.UniqueId.Length),
            out result));
        var buffer = new ReadOnlySequence<byte>(octets);
        if (ProxyHeaderReader.TryRead(buffer, out var forwarded, out var end) == ReadStatus.Done)
        {
            // The proxy must never receive octets that follow the header.
            var length = (int)buffer.Slice(0, end).Length;
            var seen = random.Next(length);
            Assert.InRange(ProxyHeaderReader.Missing(octets.AsSpan(0, seen)), 1, length - seen);
            Assert.Equal(ReadStatus.Done, ProxyHeaderReader.TryRead(new(Write(forwarded!)), out _, out _));
        }
    }

    // Each header comes with and without its checksum, which would end every mutation early.
    private static IEnumerable<string> BinaryHeaders() =>
        from address in (IPAddress[])[IPAddress.Loopback, IPAddress.IPv6Loopback]
        let header = Write(new()
        {
            Source = new(address, 40_000),
            Destination = new(address, 143),
            ApplicationProtocol = "imap",
            Authority = "mail.example.org",
            UniqueId = "id"u8.ToArray(),
            Tls = new() { Version = "TLSv1.3", Cipher = "AES", CommonName = "client", HasVerifiedCertificate = true },
        })
        from seed in (byte[][])[header, [.. header[..15], (byte)(header[15] - ChecksumOctets), .. header[16..^ChecksumOctets]]]
        select Encoding.Latin1.GetString(seed);

    private static byte[] Write(ForwardedConnection forwarded)
    {
        var header = new ArrayBufferWriter<byte>();
        ProxyHeaderWriter.Write(header, forwarded);
        return header.WrittenSpan.ToArray();
    }
}
