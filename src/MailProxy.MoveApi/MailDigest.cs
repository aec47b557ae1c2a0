using System.Buffers.Binary;

namespace MailProxy.MoveApi;

/// <summary>
/// Computes the digest by which two stores' messages are compared: the first 128 bits of SHA-256. It overlooks what servers
/// change when they hand a message out: carriage returns before a line feed, and NUL, which Dovecot sends as 0x80.
/// </summary>
public sealed class MailDigest : IDisposable
{
    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private readonly byte[] _buffer = new byte[4096];
    private int _filled;
    private long _returns;

    public static UInt128 Of(ReadOnlySpan<byte> content)
    {
        using var digest = new MailDigest();
        digest.Add(content);
        return digest.End();
    }

    public static UInt128 Of(Stream content)
    {
        using var digest = new MailDigest();
        Span<byte> piece = stackalloc byte[16 * 1024];
        while (content.Read(piece) is > 0 and var count)
        {
            digest.Add(piece[..count]);
        }

        return digest.End();
    }

    /// <summary>The digest of a Sieve script, in which every octet counts.</summary>
    public static UInt128 Exact(ReadOnlySpan<byte> octets) => BinaryPrimitives.ReadUInt128BigEndian(SHA256.HashData(octets));

    public void Add(ReadOnlySpan<byte> piece)
    {
        while (!piece.IsEmpty)
        {
            if (piece[0] == '\r')
            {
                _returns++;
                piece = piece[1..];
                continue;
            }

            if (piece[0] == '\n')
            {
                _returns = 0;
            }

            PutReturns();
            var next = piece.IndexOf((byte)'\r');
            var length = next < 0 ? piece.Length : next;
            Put(piece[..length]);
            piece = piece[length..];
        }
    }

    /// <summary>Returns the digest, and begins the next message.</summary>
    public UInt128 End()
    {
        PutReturns();
        Flush();
        return BinaryPrimitives.ReadUInt128BigEndian(_hash.GetHashAndReset());
    }

    public void Dispose() => _hash.Dispose();

    private void PutReturns()
    {
        for (; _returns > 0; _returns--)
        {
            Put("\r"u8);
        }
    }

    private void Put(ReadOnlySpan<byte> octets)
    {
        while (!octets.IsEmpty)
        {
            var count = Math.Min(octets.Length, _buffer.Length - _filled);
            octets[..count].CopyTo(_buffer.AsSpan(_filled));
            _filled += count;
            octets = octets[count..];
            if (_filled == _buffer.Length)
            {
                Flush();
            }
        }
    }

    private void Flush()
    {
        var filled = _buffer.AsSpan(0, _filled);
        filled.Replace((byte)0, (byte)0x80);
        _hash.AppendData(filled);
        _filled = 0;
    }
}
