namespace MailProxy.Protocols.Imap;

/// <summary>Finds one IMAP command in a buffer: <c>command = *(text "{" n ["+"] "}" CRLF n*OCTET) text CRLF</c> (RFC 9051 9, RFC 7888).</summary>
public static class ImapCommandReader
{
    /// <summary>
    /// Finds the end of the command at the start of <paramref name="buffer"/>. The method keeps no state. If the command is incomplete, call the method again
    /// with the whole buffer when more octets have arrived.
    /// </summary>
    /// <remarks>
    /// If a line is invalid, the method returns Malformed only when the whole line has arrived. <c>frame.End</c> is then the position after the line's LF,
    /// where the next command begins.
    /// </remarks>
    public static ImapReadStatus TryRead(in ReadOnlySequence<byte> buffer, ImapReadLimits limits, out ImapCommandFrame frame)
    {
        var reader = new SequenceReader<byte>(buffer);
        var literals = 0;
        frame = Frame(buffer, buffer.Start, literals);
        while (true)
        {
            var begin = reader.Consumed;
            if (!reader.TryReadTo(out ReadOnlySequence<byte> line, (byte)'\n', advancePastDelimiter: true))
            {
                return reader.Remaining >= limits.Line || buffer.Length >= limits.Total ? ImapReadStatus.TooLong : ImapReadStatus.NeedMore;
            }

            if (reader.Consumed - begin > limits.Line || reader.Consumed > limits.Total)
            {
                return ImapReadStatus.TooLong;
            }

            if (!IsLine(line))
            {
                frame = Frame(buffer, reader.Position, literals);
                return ImapReadStatus.Malformed;
            }

            line = line.Slice(0, line.Length - 1);
            switch (ImapLiteralHeader.TryRead(line, out var header))
            {
                case ReadStatus.NeedMore:
                    frame = new(buffer.Slice(0, line.End), reader.Position, literals, -1, false);
                    return ImapReadStatus.Done;
                case ReadStatus.Malformed:
                    frame = Frame(buffer, reader.Position, literals);
                    return ImapReadStatus.Malformed;
            }

            literals++;
            frame = new(buffer.Slice(0, reader.Position), reader.Position, literals, header.Size, header.IsSynchronizing);
            if (header.Size > limits.Literal || header.Size > limits.Total - reader.Consumed || literals > limits.Literals)
            {
                return ImapReadStatus.TooLong;
            }

            // The client waits for "+" even before an empty literal, {0}. So the result must be NeedLiteral, although no octets of the literal are missing.
            if (reader.Remaining < header.Size || reader.Remaining == 0)
            {
                return ImapReadStatus.NeedLiteral;
            }

            reader.Advance(header.Size);
            frame = frame with { PendingLiteral = -1, PendingIsSynchronizing = false };
        }
    }

    // Slice(0, end) would throw if end is in an empty segment at the start.
    private static ImapCommandFrame Frame(in ReadOnlySequence<byte> buffer, SequencePosition end, int literals) =>
        new(buffer.Slice(buffer.Start, end), end, literals, -1, false);

    // Checks a line whose LF has been removed. A valid line ends in CR, and has no other CR and no NUL.
    private static bool IsLine(in ReadOnlySequence<byte> line)
    {
        var reader = new SequenceReader<byte>(line);
        return reader.TryAdvanceToAny("\r\0"u8, advancePastDelimiter: false) && reader.IsNext((byte)'\r') && reader.Remaining == 1;
    }
}

/// <summary>Describes a command in a buffer, or the part of the command that has arrived.</summary>
/// <param name="Bytes">If the result is Done: the whole command with its literals, but without the last CRLF. If the result is not Done: the part of the
/// command that has arrived, up to the CRLF of the last literal's header.</param>
/// <param name="End">If the result is Done: the position after the command's last CRLF. If reading stopped at a literal: the position after the literal's
/// header.</param>
/// <param name="LiteralCount">The number of literal headers that have arrived. The caller uses this number to send <c>+</c> only once for each literal.</param>
/// <param name="PendingLiteral">The size in octets of the literal at which reading stopped, or -1 if it did not stop at a literal.</param>
/// <param name="PendingIsSynchronizing">True if reading stopped at a literal announced by <c>{n}</c>; false for <c>{n+}</c> (RFC 7888).</param>
public readonly record struct ImapCommandFrame(
    ReadOnlySequence<byte> Bytes, SequencePosition End, int LiteralCount, long PendingLiteral, bool PendingIsSynchronizing);

/// <summary>Limits for the size of one command, in octets.</summary>
/// <param name="Line">The maximum length of a line with its CRLF. The octets of literals are not included. RFC 7162 4 recommends 8,192 octets, but OAuth tokens
/// need more.</param>
/// <param name="Literal">
/// The maximum size of a literal that is read into the buffer. If a literal is larger, the result is TooLong. The frame still gives the literal's position and
/// size, so that the caller can stream the literal of an APPEND.
/// </param>
/// <param name="Total">The maximum size of a command, with all its literals.</param>
public sealed record ImapReadLimits(int Line, int Literal, int Total, int Literals)
{
    /// <summary>The limits before login, which allow LOGIN with two literals, and AUTHENTICATE with an initial response of several kilobytes.</summary>
    public static ImapReadLimits BeforeLogin { get; } = new(Line: 12_288, Literal: 4_096, Total: 16_384, Literals: 8);

    /// <summary>
    /// The limits for the command ID, which may have 30 fields. Each field has a name of up to 30 octets and a value of up to 1,024 octets (RFC 2971 3.3).
    /// </summary>
    public static ImapReadLimits Id { get; } = BeforeLogin with { Line = 32_768, Total = 32_768 };
}

public enum ImapReadStatus
{
    Done,

    /// <summary>The command is incomplete, and more octets must be read. The client is not waiting for an answer.</summary>
    NeedMore,

    /// <summary>Octets of a literal are missing. If the literal is synchronizing, send <c>+</c> once before you read more octets.</summary>
    NeedLiteral,

    /// <summary>The command has a bare CR or LF, a NUL in a line, or an invalid literal header.</summary>
    Malformed,

    /// <summary>A line, a literal or the whole command is over its limit.</summary>
    TooLong,
}
