namespace MailProxy.Protocols.Smtp;

/// <summary>
/// Reads a message sent by DATA while it arrives, and removes the dots that the client added (RFC 5321 4.5.2). Each message needs a new reader.
/// </summary>
/// <remarks>
/// Only CRLF.CRLF ends a message (RFC 5321 2.3.8 and 4.1.1.4). Servers that also accepted LF.LF or CR.CR let attackers smuggle in a second message. A message
/// with a bare CR or LF sets <see cref="HasBareLineEnd"/> and must be refused. The server can send the refusal only after the final dot. The rest of such a
/// message is therefore read, but not written.
/// </remarks>
public sealed class DotReader() : ContentReader(isDotted: true)
{
    /// <summary>True if the message has a CR without LF or an LF without CR. The caller must refuse such a message with a permanent error.</summary>
    public bool HasBareLineEnd => IsRefused;

    /// <param name="buffer">The octets that follow those of the previous call.</param>
    /// <param name="output">
    /// Receives the content. One call writes at most one octet more than <paramref name="buffer"/> holds. If <paramref name="output"/> is null, the content is
    /// discarded, for example because the message is over its size limit.
    /// </param>
    /// <param name="consumed">The position after the final dot's CRLF if the result is Done; otherwise the end of the buffer.</param>
    public ReadStatus TryRead(in ReadOnlySequence<byte> buffer, IBufferWriter<byte>? output, out SequencePosition consumed) =>
        Read(buffer, output, out consumed);

    private protected override int ReadBareLineEnd(byte octet, IBufferWriter<byte>? output)
    {
        IsRefused = true;
        Position = State.InLine;
        return octet == Lf ? 1 : 0;
    }
}
