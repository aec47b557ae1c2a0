namespace MailProxy.Store.Mime;

/// <summary>Decodes the texts of one message's parts, until <see cref="MessageLimits.Text"/> is used up.</summary>
internal sealed class PartTexts(Stream content)
{
    private int _left = MessageLimits.Text;

    /// <summary>True if a text was incomplete.</summary>
    public bool IsCut { get; private set; }

    /// <summary>Returns a part's body, without its transfer encoding and decoded from its character set.</summary>
    public string Of(MimeNode part, int most = MessageLimits.PartText) => Read(DecodedPart.Open(content, part), part.Size, part.Type?.Charset, most);

    /// <summary>Returns the octets <c>[begin, end)</c> of the message as text.</summary>
    public string Between(long begin, long end) =>
        end <= begin ? "" : Read(new MimeKit.IO.BoundStream(content, begin, end, leaveOpen: true), end - begin, null, MessageLimits.PartText);

    private string Read(Stream source, long size, string? charset, int most)
    {
        using var octets = source;
        most = Math.Min(most, _left);

        // One octet more than the limit shows whether the text goes on.
        var length = (int)Math.Min(size, most + 1);
        var buffer = ArrayPool<byte>.Shared.Rent(length);
        try
        {
            var text = buffer.AsSpan(0, octets.ReadAtLeast(buffer.AsSpan(0, length), length, throwOnEndOfStream: false));
            _left -= Math.Min(text.Length, most);
            if (text.Length > most)
            {
                // A long text is cut at a space or a line end, so that no character is split.
                IsCut = true;
                text = text[..(text[..most].LastIndexOfAny(" \n"u8) is var end && end > most / 2 ? end : most)];
            }

            return MimeCharsets.Decode(text, charset);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }
}
