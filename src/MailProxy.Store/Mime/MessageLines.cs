namespace MailProxy.Store.Mime;

/// <summary>Reads a message line by line through a buffer of fixed size. A line ends in LF. A line that is longer than the buffer comes in pieces.</summary>
internal sealed class MessageLines : IDisposable
{
    private const int BufferSize = 16 * 1024;

    private readonly byte[] _buffer = ArrayPool<byte>.Shared.Rent(BufferSize);
    private readonly Stream _content;
    private readonly CancellationToken _cancellationToken;
    private int _at;
    private int _filled;
    private long _unread;

    // The last three octets that were passed, with the latest one in the lowest bits.
    private int _tail = '\n';

    /// <summary>Reads the octets <c>[begin, end)</c> of a seekable stream.</summary>
    public MessageLines(Stream content, long begin, long end, CancellationToken cancellationToken)
    {
        (_content, _cancellationToken, _unread) = (content, cancellationToken, end - begin);
        content.Position = Position = begin;
    }

    /// <summary>The offset of the next octet in the message.</summary>
    public long Position { get; private set; }

    /// <summary>The number of line feeds before <see cref="Position"/>.</summary>
    public int LineFeeds { get; private set; }

    public bool IsAtLineStart => (byte)_tail == '\n';

    /// <summary>The length of the line end before <see cref="Position"/>, which must be at the start of a line.</summary>
    public int LineEndLength => (byte)(_tail >> 8) == '\r' ? 2 : 1;

    /// <summary>True if the line before <see cref="Position"/> was empty.</summary>
    public bool IsAfterEmptyLine => (byte)(_tail >> (8 * LineEndLength)) == '\n';

    /// <summary>Returns the rest of the line with its line end, or as much of it as the buffer holds. At the end, the result is empty.</summary>
    public ReadOnlySpan<byte> Peek()
    {
        var end = Buffered.IndexOf((byte)'\n');
        if (end < 0 && _unread > 0 && Buffered.Length < BufferSize)
        {
            Fill();
            end = Buffered.IndexOf((byte)'\n');
        }

        return end < 0 ? Buffered : Buffered[..(end + 1)];
    }

    /// <summary>Passes octets that <see cref="Peek"/> has returned.</summary>
    public void Advance(int count)
    {
        var passed = Buffered[..count];
        LineFeeds += passed.Count((byte)'\n');
        foreach (var octet in passed[Math.Max(0, count - 3)..])
        {
            _tail = (_tail << 8) | octet;
        }

        _at += count;
        Position += count;
    }

    public void SkipLine()
    {
        do
        {
            Advance(Peek().Length);
        }
        while (!IsAtLineStart && !Peek().IsEmpty);
    }

    /// <summary>Goes on to the next line that begins with two hyphens, unless the reader is at such a line. Returns false at the end.</summary>
    public bool SkipToHyphens()
    {
        while (Peek() is { IsEmpty: false } line)
        {
            if (IsAtLineStart && line.StartsWith("--"u8))
            {
                return true;
            }

            // The buffer's last line may be incomplete, so it is left for the next round.
            var lineFeed = Buffered.IndexOf("\n--"u8) is >= 0 and var found ? found : Buffered.LastIndexOf((byte)'\n');
            Advance(lineFeed < 0 ? line.Length : lineFeed + 1);
        }

        return false;
    }

    public void Dispose() => ArrayPool<byte>.Shared.Return(_buffer);

    private ReadOnlySpan<byte> Buffered => _buffer.AsSpan(_at, _filled - _at);

    private void Fill()
    {
        _cancellationToken.ThrowIfCancellationRequested();
        Buffered.CopyTo(_buffer);
        (_at, _filled) = (0, _filled - _at);
        var room = _buffer.AsSpan(_filled, (int)Math.Min(BufferSize - _filled, _unread));
        var read = _content.ReadAtLeast(room, room.Length, throwOnEndOfStream: false);
        _filled += read;
        _unread = read < room.Length ? 0 : _unread - read;
    }
}
