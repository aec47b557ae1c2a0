using System.Numerics;
using System.Runtime.CompilerServices;

namespace MailProxy.Protocols.Smtp;

/// <summary>
/// Reads the content of a message while it arrives: <c>content = *( ["."] line CRLF ) "." CRLF</c> (RFC 5321 4.5.2). Content sent by BDAT has no added dots and
/// no dot at its end. The reader remembers its state within a line, so it stores no octets and reads each octet only once. Subclasses decide what happens to a
/// bare CR or LF.
/// </summary>
public abstract class ContentReader
{
    private protected const byte Cr = (byte)'\r';
    private protected const byte Lf = (byte)'\n';

    private readonly bool _isDotted;

    private protected ContentReader(bool isDotted) => _isDotted = isDotted;

    private protected enum State
    {
        LineStart,
        InLine,
        AfterCr,
        AfterDot,
        AfterDotCr,
        Ended,
    }

    /// <summary>The length of the content in octets, even if the content is discarded.</summary>
    public long Length { get; private set; }

    private protected State Position { get; set; } = State.LineStart;

    // True if the previous line ended in CRLF, or if this is the first line of the message.
    private protected bool IsLineAfterCrLf { get; set; } = true;

    // True if the message is refused. The rest of a refused message is read, but neither written nor counted.
    private protected bool IsRefused { get; set; }

    private protected ReadStatus Read(in ReadOnlySequence<byte> buffer, IBufferWriter<byte>? output, out SequencePosition consumed)
    {
        var offset = 0L;
        foreach (var segment in buffer)
        {
            var rest = segment.Span;
            while (!rest.IsEmpty && Position != State.Ended)
            {
                rest = rest[ReadNext(rest, output)..];
            }

            offset += segment.Length - rest.Length;
            if (Position == State.Ended)
            {
                consumed = buffer.GetPosition(offset);
                return ReadStatus.Done;
            }
        }

        consumed = buffer.End;
        return ReadStatus.NeedMore;
    }

    /// <summary>Called for each bare LF, and for the octet that follows a bare CR. Returns 1 if the octet was read, and 0 if it must be read again.</summary>
    private protected abstract int ReadBareLineEnd(byte octet, IBufferWriter<byte>? output);

    private protected void EndLine(bool isCrLf, IBufferWriter<byte>? output)
    {
        Write("\r\n"u8, output);
        (Position, IsLineAfterCrLf) = (State.LineStart, isCrLf);
    }

    private protected void Write(ReadOnlySpan<byte> octets, IBufferWriter<byte>? output)
    {
        if (!IsRefused)
        {
            Length += octets.Length;
            output?.Write(octets);
        }
    }

    private int ReadNext(ReadOnlySpan<byte> octets, IBufferWriter<byte>? output)
    {
        switch (Position, octets[0])
        {
            case (State.LineStart, (byte)'.') when _isDotted:
                Position = State.AfterDot;
                return 1;
            case (State.AfterDot, Cr):
                Position = State.AfterDotCr;
                return 1;
            case (State.AfterDotCr, Lf) when IsLineAfterCrLf:
                Position = State.Ended;
                return 1;
            case (State.AfterCr, Lf):
                EndLine(isCrLf: true, output);
                return 1;
            case (State.AfterCr or State.AfterDotCr, _) or (_, Lf):
                return ReadBareLineEnd(octets[0], output);
            case (_, Cr):
                Position = State.AfterCr;
                return 1;
            default:
                return ReadLines(octets, output);
        }
    }

    // Copies as many complete lines as possible with one write, because that is faster than a write for each line. Stops where the content needs a change: at a
    // line that begins with a dot, or at a bare CR or LF.
    private int ReadLines(ReadOnlySpan<byte> octets, IBufferWriter<byte>? output)
    {
        var length = CountPlain(octets);
        var isLineStart = false;
        while (!isLineStart)
        {
            var end = octets[length..].IndexOfAny(Cr, Lf);
            length = end < 0 ? octets.Length : length + end;
            if (!octets[length..].StartsWith("\r\n"u8))
            {
                break;
            }

            length += 2;
            isLineStart = length == octets.Length || (_isDotted && octets[length] == '.');
        }

        Write(octets[..length], output);
        Position = isLineStart ? State.LineStart : State.InLine;
        IsLineAfterCrLf |= isLineStart;
        return length;
    }

    // Counts the octets at the start that can be copied unchanged. The count stops before a bare CR, a bare LF, or a line that begins with a dot. Checks whole
    // SIMD vectors, which is faster than searching for each line's end.
    // Code with Vector<T> is not compiled ahead of time, so a busy new process would run it without optimization for many seconds.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static int CountPlain(ReadOnlySpan<byte> octets)
    {
        var count = 0;
        for (; count + Vector<byte>.Count + 2 <= octets.Length; count += Vector<byte>.Count)
        {
            var isCr = Vector.Equals(new Vector<byte>(octets[count..]), new(Cr));
            var isBeforeLf = Vector.Equals(new Vector<byte>(octets[(count + 1)..]), new(Lf));
            var isTwoBeforeDot = Vector.Equals(new Vector<byte>(octets[(count + 2)..]), new((byte)'.'));
            if (((isCr ^ isBeforeLf) | (isCr & isTwoBeforeDot)) != Vector<byte>.Zero)
            {
                break;
            }
        }

        // The last vector may have ended between CR and LF. In that case the CR is not counted.
        return count > 0 && octets[count] == Lf ? count - 1 : count;
    }
}
