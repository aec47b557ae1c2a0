namespace MailProxy.Store.Mime;

/// <summary>
/// Writes the FETCH item ENVELOPE (RFC 3501 7.4.2):
/// <code>
/// envelope = "(" date SP subject SP from SP sender SP reply-to SP to SP cc SP bcc SP in-reply-to SP message-id ")"
/// address  = "(" name SP adl SP mailbox SP host ")"
/// </code>
/// Values are written as in the header, and the client decodes them.
/// </summary>
/// <remarks>One object writes all envelopes of a FETCH item, because they share <see cref="MessageLimits.Addresses"/>.</remarks>
internal sealed class EnvelopeWriter(IBufferWriter<byte> writer)
{
    // The octets of an address without its texts: parentheses, spaces, and quotes or NIL.
    private const int AddressFrame = 16;

    private int _left = MessageLimits.Addresses;

    public void Write(MimeHeader header)
    {
        writer.Write("("u8);
        NStringWriter.WriteValue(writer, header.Last(HeaderId.Date));
        writer.Write(" "u8);
        NStringWriter.WriteLine(writer, header.Last(HeaderId.Subject)?.Unfolded);
        var from = Addresses(header, HeaderId.From);
        WriteList(from);

        // If Sender or Reply-To is missing or empty, From takes its place (RFC 3501 7.4.2).
        WriteList(Addresses(header, HeaderId.Sender) is { Count: > 0 } sender ? sender : from);
        WriteList(Addresses(header, HeaderId.ReplyTo) is { Count: > 0 } replyTo ? replyTo : from);
        WriteList(Addresses(header, HeaderId.To));
        WriteList(Addresses(header, HeaderId.Cc));
        WriteList(Addresses(header, HeaderId.Bcc));
        writer.Write(" "u8);
        NStringWriter.WriteValue(writer, header.Last(HeaderId.InReplyTo));
        writer.Write(" "u8);
        NStringWriter.WriteValue(writer, header.Last(HeaderId.MessageId));
        writer.Write(")"u8);
    }

    private static int SizeOf(HeaderAddress address) =>
        AddressFrame + (address.Name?.Length ?? 0) + (address.Route?.Length ?? 0) + (address.Mailbox?.Length ?? 0) + (address.Host?.Length ?? 0);

    // Returns as many addresses as fit into the field's limit.
    private List<HeaderAddress> Addresses(MimeHeader header, HeaderId id)
    {
        var all = new List<HeaderAddress>();
        var room = Math.Min(MessageLimits.OfField(id), _left);
        var isInGroup = false;
        foreach (var field in header.Fields)
        {
            if (field.Id != id || room <= 0)
            {
                continue;
            }

            foreach (var address in AddressListReader.Read(field.Unfolded, (room / AddressFrame) + 1))
            {
                if ((room -= SizeOf(address)) < 0)
                {
                    break;
                }

                all.Add(address);
                isInGroup = address.Host is null ? address.Mailbox is not null : isInGroup;
            }
        }

        if (isInGroup)
        {
            all.Add(HeaderAddress.GroupEnd);
        }

        return all;
    }

    private void WriteList(List<HeaderAddress> addresses)
    {
        if (addresses.Count == 0)
        {
            writer.Write(" NIL"u8);
            return;
        }

        writer.Write(" ("u8);
        foreach (var address in addresses)
        {
            _left -= SizeOf(address);
            writer.Write("("u8);
            NStringWriter.WriteLine(writer, address.Name);
            writer.Write(" "u8);
            NStringWriter.WriteOctets(writer, address.Route);
            writer.Write(" "u8);
            NStringWriter.WriteOctets(writer, address.Mailbox);
            writer.Write(" "u8);
            NStringWriter.WriteOctets(writer, address.Host);
            writer.Write(")"u8);
        }

        writer.Write(")"u8);
    }
}
