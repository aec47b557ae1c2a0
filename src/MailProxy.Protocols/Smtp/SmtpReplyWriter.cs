namespace MailProxy.Protocols.Smtp;

/// <summary>Writes replies (RFC 5321 4.2.1). Every line except the last has a dash after its code.</summary>
public static class SmtpReplyWriter
{
    /// <summary>
    /// Returns the reply with its CRLFs. If there are no <paramref name="lines"/>, the reply is a single line without text. Control characters become <c>?</c>,
    /// because a text from a peer could otherwise contain a line end and a second reply.
    /// </summary>
    public static string Format(int code, IReadOnlyList<string> lines)
    {
        if (code is >= 100 and <= 999 && lines is [var line] && !line.AsSpan().ContainsAnyExceptInRange(' ', '~'))
        {
            return string.Create(CultureInfo.InvariantCulture, $"{code} {line}\r\n");
        }

        var reply = new StringBuilder();
        for (var index = 0; index < Math.Max(1, lines.Count); index++)
        {
            reply.Append(CultureInfo.InvariantCulture, $"{code:000}").Append(index < lines.Count - 1 ? '-' : ' ');
            foreach (var character in lines.Count == 0 ? "" : lines[index])
            {
                reply.Append(char.IsControl(character) ? '?' : character);
            }

            reply.Append("\r\n");
        }

        return reply.ToString();
    }
}
