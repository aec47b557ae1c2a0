using System.Buffers;

namespace MailProxy.Http.Hosting;

// connection = preface (24 octets), and frames
// frame      = length (3 octets), type (1), flags (1), stream (4), and so many octets      (RFC 9113 3.4, 4.1)

/// <summary>Counts the streams that a client of HTTP/2 opens, before Kestrel has decompressed their headers.</summary>
internal sealed class Http2Streams
{
    private const int Preface = 24;
    private const int LengthAndType = 4;
    private const int FlagsAndStream = 5;
    private const byte Headers = 1;

    private long _skipped = Preface;
    private uint _header;
    private int _headerSeen;

    /// <summary>Returns the number of HEADERS frames that begin in the connection's next octets.</summary>
    public int Count(ReadOnlySequence<byte> octets)
    {
        var count = 0;
        var reader = new SequenceReader<byte>(octets);
        while (true)
        {
            var skipped = Math.Min(_skipped, reader.Remaining);
            reader.Advance(skipped);
            _skipped -= skipped;
            if (!reader.TryRead(out var octet))
            {
                return count;
            }

            _header = (_header << 8) | octet;
            if (++_headerSeen == LengthAndType)
            {
                count += octet == Headers ? 1 : 0;
                (_skipped, _headerSeen) = (FlagsAndStream + (_header >> 8), 0);
            }
        }
    }
}
