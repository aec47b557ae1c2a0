namespace MailProxy.Protocols.Smtp;

/// <summary>
/// Reads the content of submitted mail while it arrives. Scripts, scanners and printers use various line ends. The output has CRLF after every line:
/// <code>
/// line end    = *CR LF                        written as CRLF
/// CR          anywhere else                   written as a space, as in Postfix
/// end (DATA)  = CRLF "." CRLF                 and nothing else (RFC 5321 4.1.1.4)
/// </code>
/// </summary>
/// <remarks>
/// A single dot ends the message only if CRLF comes before and after it. With any other line ends, such as LF "." LF, the dot is part of the message. So nobody
/// can smuggle in a second message after such a dot.
/// </remarks>
/// <param name="isDotted">
/// True for DATA: a single dot ends the message, and the client doubles a dot at the start of a line. False for BDAT: the chunk's size tells where the message
/// ends.
/// </param>
public sealed class LooseContentReader(bool isDotted) : ContentReader(isDotted)
{
    /// <summary>
    /// True if the message has a line with a single dot that is not between two CRLFs. The sender may think that this dot has ended the message.
    /// </summary>
    public bool HasMissedEnd { get; private set; }

    /// <param name="buffer">The octets that follow those of the previous call.</param>
    /// <param name="output">
    /// Receives the content. For a buffer of n octets, one call writes at most 2n + 3 octets. If <paramref name="output"/> is null, the content is discarded.
    /// </param>
    /// <param name="consumed">The position after the final dot's CRLF if the result is Done; otherwise the end of the buffer.</param>
    public ReadStatus TryRead(in ReadOnlySequence<byte> buffer, IBufferWriter<byte>? output, out SequencePosition consumed) =>
        Read(buffer, output, out consumed);

    /// <summary>Ends a message sent by BDAT. A CR as the last octet of the message counts as a line end.</summary>
    public void End(IBufferWriter<byte>? output)
    {
        if (Position == State.AfterCr)
        {
            EndLine(isCrLf: false, output);
        }
    }

    private protected override int ReadBareLineEnd(byte octet, IBufferWriter<byte>? output)
    {
        switch (octet)
        {
            case Lf:
                if (Position is State.AfterDot or State.AfterDotCr)
                {
                    HasMissedEnd = true;
                    Write("."u8, output);
                }

                EndLine(isCrLf: Position == State.AfterDotCr, output);
                return 1;
            case Cr:
                // Some software converts LF to CRLF twice, and so sends CR CR LF. A single dot before CR CR LF does not end the message.
                IsLineAfterCrLf = false;
                return 1;
            default:
                Write(" "u8, output);
                Position = State.InLine;
                return 0;
        }
    }
}
