namespace MailProxy.Protocols.Pop3;

/// <summary>
/// The status line of a reply (RFC 1939 3, RFC 2449 8, RFC 5034 4):
/// <c>("+OK" / "-ERR") [SP ["[" code "]" [SP]] text] CRLF / "+" [SP base64] CRLF</c>.
/// </summary>
/// <param name="Text">The text after the status and the code. For a continuation: the base64 text.</param>
/// <param name="Code">The response code as the server wrote it, without its brackets, for example <c>SYS/TEMP</c>; empty if there is none.</param>
public sealed record Pop3Reply(Pop3ReplyKind Kind, string Text, string Code)
{
    /// <summary>Reads a status line from the start of <paramref name="buffer"/>. In a multi-line reply, further lines follow the status line.</summary>
    /// <param name="limit">The maximum length of the line in octets, with its CRLF. RFC 2449 4 allows 512, but a SASL challenge may be longer.</param>
    /// <param name="end">The position after the line's LF, even if the line is malformed.</param>
    public static ReadStatus TryRead(in ReadOnlySequence<byte> buffer, int limit, out Pop3Reply? reply, out SequencePosition end)
    {
        reply = null;
        var status = LineReader.TryReadLine(buffer, limit, out var line, out end);
        if (status != ReadStatus.Done)
        {
            return status;
        }

        reply = Parse(Encoding.UTF8.GetString(line));
        return reply is null ? ReadStatus.Malformed : ReadStatus.Done;
    }

    private static Pop3Reply? Parse(string line)
    {
        var space = line.IndexOf(' ', StringComparison.Ordinal);
        var text = space < 0 ? "" : line[(space + 1)..];
        switch (space < 0 ? line : line[..space])
        {
            case "+OK":
                return WithCode(Pop3ReplyKind.Ok, text);
            case "-ERR":
                return WithCode(Pop3ReplyKind.Err, text);
            case "+":
                return new(Pop3ReplyKind.Continuation, text, "");
            default:
                return null;
        }
    }

    // If the text in brackets contains a space, it is not a response code. For example, some servers greet with "+OK [host name] ready".
    private static Pop3Reply WithCode(Pop3ReplyKind kind, string text)
    {
        var close = text.StartsWith('[') ? text.IndexOf(']', StringComparison.Ordinal) : -1;
        if (close <= 1 || text.AsSpan(1, close - 1).ContainsAnyExceptInRange('!', '~'))
        {
            return new(kind, text, "");
        }

        var rest = text[(close + 1)..];
        return new(kind, rest.StartsWith(' ') ? rest[1..] : rest, text[1..close]);
    }
}

public enum Pop3ReplyKind
{
    /// <summary><c>+OK</c>.</summary>
    Ok,

    /// <summary><c>-ERR</c>.</summary>
    Err,

    /// <summary><c>+</c> and a SASL challenge (RFC 5034 4).</summary>
    Continuation,
}
