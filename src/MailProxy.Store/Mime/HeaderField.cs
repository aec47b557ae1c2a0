namespace MailProxy.Store.Mime;

/// <summary>A header field. A line of the header that is no valid field has an empty name.</summary>
/// <param name="raw">The octets after the colon, with their line ends.</param>
internal sealed class HeaderField(HeaderId id, string name, byte[] raw)
{
    private static readonly FrozenDictionary<string, HeaderId>.AlternateLookup<ReadOnlySpan<char>> Ids = new[]
    {
        HeaderId.Date, HeaderId.Subject, HeaderId.From, HeaderId.Sender, HeaderId.ReplyTo, HeaderId.To, HeaderId.Cc, HeaderId.Bcc, HeaderId.InReplyTo,
        HeaderId.MessageId, HeaderId.ContentType, HeaderId.ContentId, HeaderId.ContentDescription, HeaderId.ContentTransferEncoding, HeaderId.ContentMd5,
        HeaderId.ContentDisposition, HeaderId.ContentLanguage, HeaderId.ContentLocation, HeaderId.References,
    }.ToFrozenDictionary(known => known.ToHeaderName(), StringComparer.OrdinalIgnoreCase).GetAlternateLookup<ReadOnlySpan<char>>();

    /// <summary>Unknown, unless ENVELOPE, BODYSTRUCTURE or THREAD needs the field.</summary>
    public HeaderId Id => id;

    public string Name => name;

    public ReadOnlySpan<byte> Raw => raw;

    /// <summary>The value without line ends, NUL and outer white space. Each char stands for one octet.</summary>
    public string Unfolded
    {
        get
        {
            const int StackOctets = 256;
            var value = raw.Length <= StackOctets ? stackalloc byte[raw.Length] : new byte[raw.Length];
            var length = 0;
            foreach (var octet in raw)
            {
                if (octet is not ((byte)'\r' or (byte)'\n' or 0))
                {
                    value[length++] = octet;
                }
            }

            return Encoding.Latin1.GetString(value[..length].Trim(" \t"u8));
        }
    }

    /// <summary>The unfolded and decoded value.</summary>
    public string Text => field ??= EncodedWords.Decode(Unfolded);

    /// <summary>Like <see cref="Text"/>, but a fold with a tab becomes a blank, as in Dovecot's Sieve.</summary>
    public string TextWithBlanks => field ??= raw.AsSpan().IndexOf("\n\t"u8) < 0 ? Text
        : new HeaderField(id, name, Encoding.Latin1.GetBytes(Encoding.Latin1.GetString(raw).Replace("\n\t", " ", StringComparison.Ordinal))).Text;

    public static HeaderId IdOf(ReadOnlySpan<char> name) => Ids.TryGetValue(name, out var known) ? known : HeaderId.Unknown;

    /// <summary>True for the fields that ENVELOPE or BODYSTRUCTURE shows.</summary>
    public static bool IsShown(HeaderId id) => id is not (HeaderId.Unknown or HeaderId.References);
}
