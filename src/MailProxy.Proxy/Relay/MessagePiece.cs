using System.Buffers.Text;

namespace MailProxy.Proxy.Relay;

/// <summary>
/// A part of a message that was read from the client and not sent to the stores yet. The buffer has room for the command BDAT in front of the content, so that
/// one write sends both.
/// </summary>
internal sealed class MessagePiece : IBufferWriter<byte>, IDisposable
{
    /// <summary>The number of free bytes in front of the content, for a command such as <c>BDAT 123456789 LAST</c> and its CRLF.</summary>
    public const int Headroom = 32;

    /// <summary>
    /// A piece is sent to the stores when it has this many bytes. Half of all messages are shorter than 20 KiB, and so are sent in one piece. A transaction
    /// needs less than 128 KiB of memory, including the dot-stuffed copy for DATA and the bytes that were read ahead.
    /// </summary>
    public const int FullLength = 24 * 1024;

    /// <summary>
    /// One read from the client takes at most this many bytes. The value is chosen so that one read and a nearly full piece fit into 32 KiB. The array pool has
    /// buffers of exactly that size.
    /// </summary>
    public const int ReadLength = (8 * 1024) - Headroom;

    private byte[] _buffer = ArrayPool<byte>.Shared.Rent(FullLength + ReadLength + Headroom);
    private int _end = Headroom;

    public int Length => _end - Headroom;

    public bool IsFull => Length >= FullLength;

    public ReadOnlySpan<byte> Content => _buffer.AsSpan(Headroom, Length);

    public void Clear() => _end = Headroom;

    /// <summary>Returns the content without a BDAT command. The memory is valid until the piece changes.</summary>
    public ReadOnlyMemory<byte> AsOctets() => _buffer.AsMemory(Headroom, Length);

    /// <summary>Returns the command BDAT and the content (RFC 3030 2). The memory is valid until the piece changes.</summary>
    public ReadOnlyMemory<byte> AsChunk(bool isLast)
    {
        Span<byte> command = stackalloc byte[Headroom];
        "BDAT "u8.CopyTo(command);
        Utf8Formatter.TryFormat(Length, command[5..], out var digits);
        var end = isLast ? " LAST\r\n"u8 : "\r\n"u8;
        end.CopyTo(command[(5 + digits)..]);
        command = command[..(5 + digits + end.Length)];
        command.CopyTo(_buffer.AsSpan(Headroom - command.Length));
        return _buffer.AsMemory(Headroom - command.Length, command.Length + Length);
    }

    public void Advance(int count) => _end += count;

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        Reserve(sizeHint);
        return _buffer.AsMemory(_end);
    }

    public Span<byte> GetSpan(int sizeHint = 0)
    {
        Reserve(sizeHint);
        return _buffer.AsSpan(_end);
    }

    public void Dispose()
    {
        ArrayPool<byte>.Shared.Return(_buffer);
        _buffer = [];
    }

    // Enlarges the buffer if necessary. This is needed only if very many lines begin with a dot, because dot-stuffing adds a dot to each such line.
    private void Reserve(int sizeHint)
    {
        if (_buffer.Length - _end >= Math.Max(sizeHint, 1))
        {
            return;
        }

        var larger = ArrayPool<byte>.Shared.Rent(Math.Max(_buffer.Length * 2, _end + sizeHint));
        _buffer.AsSpan(0, _end).CopyTo(larger);
        ArrayPool<byte>.Shared.Return(_buffer);
        _buffer = larger;
    }
}
