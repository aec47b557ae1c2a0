using System.Runtime.CompilerServices;

namespace MailProxy.Store.Mime;

/// <summary>Reads the fields of an ENVELOPE that <see cref="EnvelopeWriter"/> has written. Each char of a result stands for one octet.</summary>
internal static class Envelope
{
    /// <summary>Returns a field's text, or null for NIL.</summary>
    public static string? Text(ReadOnlySpan<byte> envelope, EnvelopeField field)
    {
        var rest = Raw(envelope, field);
        return ReadString(ref rest);
    }

    /// <summary>Returns a field's addresses. A stored list may be longer than today's limit, and is then cut.</summary>
    public static List<HeaderAddress> Addresses(ReadOnlySpan<byte> envelope, EnvelopeField field)
    {
        List<HeaderAddress> addresses = [];
        var rest = Raw(envelope, field);
        for (var unread = Math.Max("NIL".Length, rest.Length - MessageLimits.Addresses); rest.Length > unread;)
        {
            addresses.Add(new(ReadString(ref rest), ReadString(ref rest), ReadString(ref rest), ReadString(ref rest)));
        }

        return addresses;
    }

    /// <summary>Returns a field's raw octets, in IMAP syntax.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static ReadOnlySpan<byte> Raw(ReadOnlySpan<byte> envelope, EnvelopeField field)
    {
        var rest = envelope[Math.Min(1, envelope.Length)..];
        for (var skipped = 0; skipped < (int)field && !rest.IsEmpty; skipped++)
        {
            rest = rest[Math.Min(LengthOfValue(rest) + 1, rest.Length)..];
        }

        return rest[..LengthOfValue(rest)];
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static int LengthOfValue(ReadOnlySpan<byte> text)
    {
        var (at, depth) = (0, 0);
        do
        {
            depth += text[at..] is [(byte)'(', ..] ? 1 : text[at..] is [(byte)')', ..] ? -1 : 0;
            at += LengthOfToken(text[at..]);
        }
        while (depth > 0 && at < text.Length);
        return at;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static int LengthOfToken(ReadOnlySpan<byte> text)
    {
        switch (text)
        {
            case [(byte)'"', ..]:
                var end = 1;
                while (text[end += text[end..].IndexOfAny((byte)'"', (byte)'\\')] == '\\')
                {
                    end += 2;
                }

                return end + 1;
            case [(byte)'{', ..]:
                var close = text.IndexOf((byte)'}');
                return close + "}\r\n".Length + int.Parse(text[1..close], CultureInfo.InvariantCulture);
            default:
                return text is [(byte)'N', ..] ? "NIL".Length : Math.Min(1, text.Length);
        }
    }

    private static string? ReadString(ref ReadOnlySpan<byte> rest)
    {
        rest = rest.TrimStart("() "u8);
        var token = rest[..LengthOfToken(rest)];
        rest = rest[token.Length..];
        if (token is not [(byte)'"', .. var quoted, _])
        {
            return token is [(byte)'{', ..] ? Encoding.Latin1.GetString(token[(token.IndexOf((byte)'\n') + 1)..]) : null;
        }

        var text = new StringBuilder(quoted.Length);
        for (var i = 0; i < quoted.Length; i++)
        {
            text.Append((char)quoted[quoted[i] == '\\' ? ++i : i]);
        }

        return text.ToString();
    }
}

/// <summary>The fields of an ENVELOPE, in their order (RFC 3501 7.4.2).</summary>
internal enum EnvelopeField
{
    Date,
    Subject,
    From,
    Sender,
    ReplyTo,
    To,
    Cc,
    Bcc,
    InReplyTo,
    MessageId,
}
