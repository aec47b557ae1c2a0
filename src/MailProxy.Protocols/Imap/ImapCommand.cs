namespace MailProxy.Protocols.Imap;

/// <param name="Tag">The tag as the client wrote it, with only characters that RFC 9051 allows in tags.</param>
/// <param name="Verb">The command's name in upper case, for example <c>LOGIN</c> or <c>UID FETCH</c>.</param>
/// <param name="Arguments">What follows the verb and its space; it may be empty.</param>
public sealed record ImapCommand(string Tag, string Verb, ReadOnlyMemory<byte> Arguments)
{
    // The maximum lengths of a tag and a verb, in octets. Clients use short tags such as A1, and no verb is longer than UNAUTHENTICATE. The limits are needed
    // because the proxy's answer repeats the tag and the verb.
    private const int TagLimit = 64;
    private const int VerbLimit = 32;

    /// <summary>
    /// Parses a whole command. Even for a malformed command, <paramref name="tag"/> is set if possible, because the answer BAD repeats the tag.
    /// </summary>
    public static ReadStatus TryParse(in ReadOnlySequence<byte> frame, out ImapCommand? command, out string? tag)
    {
        command = null;
        ReadOnlyMemory<byte> octets = frame.ToArray();
        tag = TryReadWord(octets, 0, ImapOctets.Tag, TagLimit, out var word, out var next) ? Encoding.ASCII.GetString(word) : null;
        if (tag is null || tag.Length == octets.Length)
        {
            return ReadStatus.Malformed;
        }

        if (!TryReadWord(octets, next, ImapOctets.Atom, VerbLimit, out word, out next))
        {
            return ReadStatus.Malformed;
        }

        var verb = UpperCaseOf(word);
        if (verb == "UID" && TryReadWord(octets, next, ImapOctets.Atom, VerbLimit, out var second, out var behind))
        {
            verb = "UID " + UpperCaseOf(second);
            next = behind;
        }

        command = new(tag, verb, next < octets.Length ? WithoutBlanks(octets[next..]) : default);
        return ReadStatus.Done;
    }

    private static string UpperCaseOf(ReadOnlySpan<byte> atom) => string.Create(atom.Length, atom, static (text, octets) => Ascii.ToUpper(octets, text, out _));

    // Some clients send extra spaces around the arguments. This method removes them. But if the command has a literal, spaces at the end are kept, because they
    // may belong to the literal.
    private static ReadOnlyMemory<byte> WithoutBlanks(ReadOnlyMemory<byte> arguments)
    {
        arguments = arguments.TrimStart((byte)' ');
        return arguments.Span.EndsWith(" "u8) && !arguments.Span.Contains((byte)'\n') ? arguments.TrimEnd((byte)' ') : arguments;
    }

    // Reads a word that ends at a space or at the end of the octets. "next" becomes the position after the space.
    private static bool TryReadWord(ReadOnlyMemory<byte> octets, int from, SearchValues<byte> allowed, int limit, out ReadOnlySpan<byte> word, out int next)
    {
        word = [];
        next = from;
        if (from >= octets.Length)
        {
            return false;
        }

        var rest = octets.Span[from..];
        var length = rest.IndexOfAnyExcept(allowed);
        length = length < 0 ? rest.Length : length;
        if (length == 0 || length > limit || (length < rest.Length && rest[length] != ' '))
        {
            return false;
        }

        word = rest[..length];
        next = from + length + 1;
        return true;
    }
}
