namespace MailProxy.Protocols.Sasl;

/// <summary>Base64 as SASL messages use it (RFC 4422, RFC 4648): a single line, with padding, and no other characters.</summary>
public static class SaslBase64
{
    private static readonly SearchValues<byte> Alphabet =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/="u8);

    /// <summary>
    /// Decodes a response line. If the response came with the command, <c>=</c> means an empty response. The caller handles <c>*</c>, which cancels the login.
    /// </summary>
    /// <param name="initialResponse">True if the client sent the response together with the command.</param>
    /// <param name="limit">The maximum number of decoded octets; the result is TooLong if there are more.</param>
    /// <param name="value">The decoded octets. The caller must zero the octets after use, because they may contain a password.</param>
    public static ReadStatus TryDecode(in ReadOnlySequence<byte> text, bool initialResponse, int limit, out byte[] value)
    {
        value = [];
        if (text.Length == 0)
        {
            // An empty initial response is written "=" (RFC 5034 4, RFC 4954 4). After a challenge, an empty response is written as an empty line.
            return initialResponse ? ReadStatus.Malformed : ReadStatus.Done;
        }

        if (initialResponse && text.Length == 1 && new SequenceReader<byte>(text).IsNext((byte)'='))
        {
            return ReadStatus.Done;
        }

        // The length is checked before memory is allocated. In base64, n octets have 4 * ceil(n / 3) characters.
        if (text.Length > ((limit + 2L) / 3) * 4)
        {
            return ReadStatus.TooLong;
        }

        var encoded = text.ToArray();
        var decoded = new byte[(encoded.Length / 4 * 3) + 3];
        try
        {
            // The decoder skips white space, which SASL does not allow, so the characters are checked first.
            if (encoded.Length % 4 != 0 || encoded.AsSpan().IndexOfAnyExcept(Alphabet) >= 0
                || Base64.DecodeFromUtf8(encoded, decoded, out _, out var written) != OperationStatus.Done)
            {
                return ReadStatus.Malformed;
            }

            if (written > limit)
            {
                return ReadStatus.TooLong;
            }

            value = decoded.AsSpan(0, written).ToArray();
            return ReadStatus.Done;
        }
        finally
        {
            Array.Clear(encoded);
            Array.Clear(decoded);
        }
    }
}
