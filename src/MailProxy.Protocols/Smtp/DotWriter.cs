namespace MailProxy.Protocols.Smtp;

/// <summary>
/// Writes the content of a message, and adds a dot to each line that begins with a dot (RFC 5321 4.5.2, RFC 1939 3). Each message needs a new writer.
/// </summary>
/// <remarks>
/// A dot after a bare LF is doubled as well. Some peers treat a bare LF as a line end, and could take a single dot after it for the end of the message. Peers
/// that accept only CRLF keep the extra dot in the message. That is acceptable, because a message with a bare LF is invalid anyway.
/// </remarks>
public sealed class DotWriter
{
    private const byte Cr = (byte)'\r';
    private const byte Lf = (byte)'\n';

    private byte _last = Lf;
    private bool _endsInCrLf = true;

    public void Write(ReadOnlySpan<byte> content, IBufferWriter<byte> output)
    {
        if (content.IsEmpty)
        {
            return;
        }

        if (_last == Lf && content[0] == '.')
        {
            output.Write("."u8);
        }

        // Adds a dot to each further line that begins with a dot.
        var rest = content;
        while (rest.IndexOf("\n."u8) is var end and >= 0)
        {
            output.Write(rest[..(end + 1)]);
            output.Write("."u8);
            rest = rest[(end + 1)..];
        }

        output.Write(rest);
        _endsInCrLf = content[^1] == Lf && (content.Length > 1 ? content[^2] : _last) == Cr;
        _last = content[^1];
    }

    /// <summary>Writes the final dot. If the last line has no CRLF, a CRLF is written before the final dot.</summary>
    public void End(IBufferWriter<byte> output)
    {
        if (!_endsInCrLf)
        {
            output.Write("\r\n"u8);
        }

        output.Write(".\r\n"u8);
    }
}
