namespace MailProxy.Store.Imap.Sort;

/// <summary>A subject without the prefixes and suffixes of replies, forwards and mailing lists (RFC 5256 2.1).</summary>
/// <param name="IsReply">True if the subject marked the message as a reply or a forward, for example with "Re:".</param>
internal readonly record struct BaseSubject(string Text, bool IsReply)
{
    /// <param name="subject">The decoded subject, in upper case.</param>
    public static BaseSubject Of(string subject)
    {
        ReadOnlySpan<char> rest = NStringWriter.JoinSpace(subject);
        for (var isReply = false; ; isReply = true)
        {
            while ((rest = rest.Trim(' ')).EndsWith("(FWD)", StringComparison.Ordinal))
            {
                rest = rest[..^"(FWD)".Length];
                isReply = true;
            }

            for (var before = -1; before != rest.Length;)
            {
                before = rest.Length;
                var reply = LengthOfReply(rest);
                var blob = LengthOfBlob(rest);
                rest = rest[(reply > 0 ? reply : blob < rest.Length ? blob : 0)..].TrimStart(' ');
                isReply |= reply > 0;
            }

            if (!rest.StartsWith("[FWD:", StringComparison.Ordinal) || !rest.EndsWith(']'))
            {
                return new(rest.ToString(), isReply);
            }

            rest = rest["[FWD:".Length..^1];
        }
    }

    // subj-refwd = ("re" / ("fw" ["d"])) *WSP [subj-blob] ":"
    private static int LengthOfReply(ReadOnlySpan<char> text)
    {
        var word = text is ['F', 'W', 'D', ..] ? 3 : text is ['R', 'E', ..] or ['F', 'W', ..] ? 2 : 0;
        var rest = text[word..].TrimStart(' ');
        rest = rest[LengthOfBlob(rest)..];
        return word > 0 && rest is [':', ..] ? text.Length - rest.Length + 1 : 0;
    }

    // subj-blob = "[" *BLOBCHAR "]" *WSP
    private static int LengthOfBlob(ReadOnlySpan<char> text) =>
        text is ['[', .. var inner] && inner.IndexOfAny('[', ']') is >= 0 and var end && inner[end] == ']'
            ? text.Length - inner[(end + 1)..].TrimStart(' ').Length : 0;
}
