namespace MailProxy.Protocols.Imap;

/// <summary>
/// Reads a server's response: <c>("*" SP (status / data) / tag SP status / "+" [SP text]) CRLF</c> (RFC 9051 7 and 9),
/// where <c>status = ("OK" / "NO" / "BAD" / "BYE" / "PREAUTH") SP ["[" code "]" SP] text</c>.
/// </summary>
public static class ImapResponseReader
{
    private static readonly string[] UntaggedStatus = ["OK", "NO", "BAD", "BYE", "PREAUTH"];
    private static readonly string[] TaggedStatus = ["OK", "NO", "BAD"];

    /// <summary>Reads the response at the start of <paramref name="buffer"/>. The octets of literals are skipped.</summary>
    /// <param name="limit">The maximum length of the response in octets, with its literals. The limit stops a server that never ends its response.</param>
    /// <param name="end">The position after the response's last CRLF (Done), or after the invalid line (Malformed).</param>
    public static ReadStatus TryRead(in ReadOnlySequence<byte> buffer, int limit, out ImapResponse? response, out SequencePosition end)
    {
        response = null;
        end = buffer.Start;
        var reader = new SequenceReader<byte>(buffer);
        var text = new StringBuilder();
        while (true)
        {
            if (!reader.TryReadTo(out ReadOnlySequence<byte> line, (byte)'\n', advancePastDelimiter: true))
            {
                return buffer.Length >= limit ? ReadStatus.TooLong : ReadStatus.NeedMore;
            }

            if (reader.Consumed > limit)
            {
                return ReadStatus.TooLong;
            }

            end = reader.Position;
            if (!LineReader.TryCutCr(ref line))
            {
                return ReadStatus.Malformed;
            }

            text.Append(Encoding.UTF8.GetString(line));
            if (ImapLiteralHeader.TryRead(line, out var header) != ReadStatus.Done || !MayHoldLiterals(text))
            {
                return TryParse(text.ToString(), out response) ? ReadStatus.Done : ReadStatus.Malformed;
            }

            end = buffer.Start;
            if (header.Size > limit - reader.Consumed)
            {
                return ReadStatus.TooLong;
            }

            if (reader.Remaining < header.Size)
            {
                return ReadStatus.NeedMore;
            }

            reader.Advance(header.Size);
        }
    }

    // Only data responses, such as FETCH, contain literals. The free text of a status response, such as OK, may end in "{5}", but no literal follows.
    private static bool MayHoldLiterals(StringBuilder text)
    {
        var start = text.ToString(0, Math.Min(text.Length, 16));
        return start.StartsWith("* ", StringComparison.Ordinal) && !UntaggedStatus.Contains(FirstWord(start[2..]), StringComparer.OrdinalIgnoreCase);
    }

    private static bool TryParse(string line, out ImapResponse? response)
    {
        response = null;
        if (line == "+" || line.StartsWith("+ ", StringComparison.Ordinal))
        {
            response = new(ImapResponseKind.Continuation, "", "", "", line.Length > 2 ? line[2..] : "");
            return true;
        }

        var tag = FirstWord(line);
        if (tag.Length + 1 >= line.Length)
        {
            return false;
        }

        var rest = line[(tag.Length + 1)..];
        var isUntagged = tag == "*";
        var status = FirstWord(rest).ToUpperInvariant();
        if (!(isUntagged ? UntaggedStatus : TaggedStatus).Contains(status))
        {
            response = isUntagged && rest[0] != ' ' ? new(ImapResponseKind.Untagged, "", "", "", rest) : null;
            return isUntagged && response is not null;
        }

        if (!isUntagged && (tag.Length == 0 || Encoding.UTF8.GetBytes(tag).AsSpan().ContainsAnyExcept(ImapOctets.Tag)))
        {
            return false;
        }

        var (code, text) = SplitCode(rest.Length > status.Length ? rest[(status.Length + 1)..] : "");
        response = new(isUntagged ? ImapResponseKind.Untagged : ImapResponseKind.Tagged, isUntagged ? "" : tag, status, code, text);
        return true;
    }

    // A response code contains no "]" (RFC 9051 9), so the first "]" ends it. Without a "]" there is no code, only text.
    private static (string Code, string Text) SplitCode(string text)
    {
        var close = text.StartsWith('[') ? text.IndexOf(']', StringComparison.Ordinal) : -1;
        return close < 0 ? ("", text) : (text[1..close], text[(close + 1)..].TrimStart(' '));
    }

    private static string FirstWord(string text) => text.IndexOf(' ', StringComparison.Ordinal) is >= 0 and var space ? text[..space] : text;
}

/// <summary>A server's response, parsed as far as a login needs it.</summary>
/// <param name="Tag">The command's tag if the response is tagged; otherwise empty.</param>
/// <param name="Status">The status in upper case: OK, NO, BAD, BYE or PREAUTH; empty for data and continuations.</param>
/// <param name="Code">The response code without its brackets; empty if there is none.</param>
/// <param name="Text">For a status: the human-readable text after the status and the code. For data: the whole line without the octets of literals, for example
/// <c>CAPABILITY IMAP4rev1 ...</c>. For a continuation: the text after <c>+ </c>.</param>
public sealed record ImapResponse(ImapResponseKind Kind, string Tag, string Status, string Code, string Text);

/// <summary>The kinds of responses (RFC 9051 2.2.2).</summary>
public enum ImapResponseKind
{
    /// <summary>The response begins with <c>*</c>, and is data or a status that belongs to no command.</summary>
    Untagged,

    /// <summary>The response begins with the tag of a command, and is the result of that command.</summary>
    Tagged,

    /// <summary>The response begins with <c>+</c>. The server waits for the rest of a command.</summary>
    Continuation,
}
