namespace MailProxy.Store.Sieve;

/// <summary>A message as scripts see it. The header and the body are read when a script first asks for them. The class is not thread-safe.</summary>
/// <param name="sender">The envelope's sender, which is empty for delivery reports.</param>
internal sealed class SieveMessage(string sender, long size, Func<Stream> open)
{
    // Scripts see at most the first HeaderLimit octets of the header, and at most the first MessageLimit octets of the whole message.
    private const int HeaderLimit = 256 * 1024;
    private const int MessageLimit = 1024 * 1024;

    public string Sender => sender;

    public long Size => size;

    /// <summary>The body as it was sent, or null if the message has only a header.</summary>
    public string? RawBody => Start.AsSpan().IndexOf("\r\n\r\n"u8) is >= 0 and var end ? field ??= Encoding.UTF8.GetString(Start.AsSpan(end + 4)) : null;

    /// <summary>The type and the decoded text of each MIME part (RFC 5173 5.2).</summary>
    public IReadOnlyList<(string Type, string Text)> Parts => field ??= RawBody is null ? [] : ReadParts();

    private byte[] Start => field ??= Read(MessageLimit);

    private ILookup<string, Header> Headers =>
        field ??= HeaderList.Load(new MemoryStream(Read(HeaderLimit))).ToLookup(header => header.Field, StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the unfolded and decoded values of the fields with this name.</summary>
    public IEnumerable<string> Values(string name) => Headers[name].Select(header => header.Value.Trim());

    /// <summary>The number of octets in the fields with this name.</summary>
    public int LengthOf(string name) => Headers[name].Sum(header => header.RawValue.Length);

    /// <summary>Returns the mail addresses in the header fields with this name. Display names and group names are left out.</summary>
    public IEnumerable<string> Addresses(string name) => Headers[name].SelectMany(
        header => InternetAddressList.TryParse(header.RawValue, out var list) ? list.Mailboxes.Select(mailbox => mailbox.Address) : []);

    private static IEnumerable<(string Type, string Text)> PartsOf(MimeEntity? entity)
    {
        var type = entity?.ContentType.MimeType ?? "";
        return entity switch
        {
            Multipart parts => [(type, parts.Preamble ?? ""), (type, parts.Epilogue ?? ""), .. parts.SelectMany(PartsOf)],
            MessagePart { Message: { } inner } => [(type, string.Join("\r\n", inner.Headers)), .. PartsOf(inner.Body)],
            TextPart text => [(type, text.Text ?? "")],
            MimePart { Content: { } content } => [(type, Decode(content))],
            _ => [],
        };
    }

    private static string Decode(IMimeContent content)
    {
        using var reader = new StreamReader(content.Open());
        return reader.ReadToEnd();
    }

    private List<(string Type, string Text)> ReadParts()
    {
        using var message = MimeMessage.Load(new ParserOptions { MaxMimeDepth = 32 }, new MemoryStream(Start));
        return [.. PartsOf(message.Body)];
    }

    private byte[] Read(int limit)
    {
        using var content = open();
        var octets = new byte[Math.Min(size, limit)];
        content.ReadExactly(octets);
        return octets;
    }
}
