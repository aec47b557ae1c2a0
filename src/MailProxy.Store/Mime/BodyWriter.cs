namespace MailProxy.Store.Mime;

/// <summary>
/// Writes a message's structure for the FETCH items BODY and BODYSTRUCTURE (<c>body</c> in RFC 3501 9). Only BODYSTRUCTURE has extension data. File names and
/// other values are written as in the header, without decoding.
/// </summary>
internal static class BodyWriter
{
    private static readonly (string Name, string Value) UsAscii = ("charset", "us-ascii");

    public static void Write(IBufferWriter<byte> writer, MimeNode node, bool extended) => Write(writer, node, extended, new(writer));

    // Writes a body and all its parts. The method calls itself for each level of parts. MimeTreeReader limits the number of levels.
    private static void Write(IBufferWriter<byte> writer, MimeNode node, bool extended, EnvelopeWriter envelopes)
    {
        writer.Write("("u8);
        switch (node.Kind)
        {
            case MimeNodeKind.Multipart:
                WriteMultipart(writer, node, extended, envelopes);
                break;
            case MimeNodeKind.Message:
                WriteType(writer, node.Type!, Parameters(node));
                WriteFields(writer, node);
                writer.Write(" "u8);
                envelopes.Write(node.Children[0].Header);
                writer.Write(" "u8);
                Write(writer, node.Children[0], extended, envelopes);
                WriteNumber(writer, node.Lines);
                WriteExtension(writer, node, extended);
                break;
            default:
                WriteLeaf(writer, node, extended);
                break;
        }

        writer.Write(")"u8);
    }

    private static void WriteMultipart(IBufferWriter<byte> writer, MimeNode node, bool extended, EnvelopeWriter envelopes)
    {
        foreach (var child in node.Children)
        {
            Write(writer, child, extended, envelopes);
        }

        if (node.Children.Count == 0)
        {
            // The grammar needs at least one part, so a multipart without parts gets an empty part.
            Write(writer, new MimeNode { Kind = MimeNodeKind.Leaf, Begin = node.End, HeaderEnd = node.End, End = node.End }, extended);
        }

        writer.Write(" "u8);
        NStringWriter.WriteOctets(writer, node.Type!.MediaSubtype);
        if (extended)
        {
            writer.Write(" "u8);
            WriteParameters(writer, Parameters(node));
            WriteTail(writer, node);
        }
    }

    private static void WriteLeaf(IBufferWriter<byte> writer, MimeNode node, bool extended)
    {
        var isText = node.Type is null || node.Type.Is("text");
        if (node.Type is null)
        {
            // A part without a type gets the default type (RFC 2045 5.2).
            WriteType(writer, MimeType.PlainText, [UsAscii]);
        }
        else if (node.Type.Is("multipart") || node.Type.IsWholeMessage)
        {
            // This part is a multipart or an embedded message, but its inner parts were not read. It is beyond a limit, or it has a transfer encoding that
            // RFC 2046 5.2.1 forbids. With the real type, the client would expect inner parts, so application/octet-stream is written.
            WriteType(writer, MimeType.Octets, []);
        }
        else
        {
            // A text without a character set gets the default character set (RFC 2046 4.1.2).
            var parameters = Parameters(node);
            var isNamed = !isText || parameters.Any(parameter => parameter.Name.TrimEnd('*').Equals(UsAscii.Name, StringComparison.OrdinalIgnoreCase));
            WriteType(writer, node.Type, isNamed ? parameters : [.. parameters, UsAscii]);
        }

        WriteFields(writer, node);
        if (isText)
        {
            WriteNumber(writer, node.Lines);
        }

        WriteExtension(writer, node, extended);
    }

    private static IReadOnlyList<(string Name, string Value)> Parameters(MimeNode node) =>
        node.Field(HeaderId.ContentType) is { } field ? MimeParameterReader.Read(field.Unfolded).All : [];

    private static void WriteType(IBufferWriter<byte> writer, MimeType type, IReadOnlyList<(string Name, string Value)> parameters)
    {
        NStringWriter.WriteOctets(writer, type.MediaType);
        writer.Write(" "u8);
        NStringWriter.WriteOctets(writer, type.MediaSubtype);
        writer.Write(" "u8);
        WriteParameters(writer, parameters);
    }

    // Writes the body-fields that follow the parameters: id, description, encoding, octets.
    private static void WriteFields(IBufferWriter<byte> writer, MimeNode node)
    {
        writer.Write(" "u8);
        NStringWriter.WriteValue(writer, node.Field(HeaderId.ContentId));
        writer.Write(" "u8);
        NStringWriter.WriteValue(writer, node.Field(HeaderId.ContentDescription));
        writer.Write(" "u8);
        var encoding = node.Field(HeaderId.ContentTransferEncoding) is { } field ? MimeParameterReader.Read(field.Unfolded).Value : "";
        NStringWriter.WriteOctets(writer, encoding.Length > 0 ? encoding : "7bit");
        WriteNumber(writer, node.Size);
    }

    private static void WriteNumber(IBufferWriter<byte> writer, long number)
    {
        writer.Write(" "u8);
        NStringWriter.WriteNumber(writer, number);
    }

    private static void WriteExtension(IBufferWriter<byte> writer, MimeNode node, bool extended)
    {
        if (extended)
        {
            writer.Write(" "u8);
            NStringWriter.WriteValue(writer, node.Field(HeaderId.ContentMd5));
            WriteTail(writer, node);
        }
    }

    // Writes the disposition, the language and the location.
    private static void WriteTail(IBufferWriter<byte> writer, MimeNode node)
    {
        var disposition = node.Field(HeaderId.ContentDisposition) is { } field ? MimeParameterReader.Read(field.Unfolded) : null;
        if (disposition is null || (disposition.Value.Length == 0 && disposition.All.Count == 0))
        {
            writer.Write(" NIL "u8);
        }
        else
        {
            // If the disposition type is missing, it counts as attachment, like an unknown type (RFC 2183 2.8).
            writer.Write(" ("u8);
            NStringWriter.WriteOctets(writer, disposition.Value.Length > 0 ? disposition.Value : "attachment");
            writer.Write(" "u8);
            WriteParameters(writer, disposition.All);
            writer.Write(") "u8);
        }

        WriteLanguages(writer, node.Field(HeaderId.ContentLanguage));
        writer.Write(" "u8);
        NStringWriter.WriteValue(writer, node.Field(HeaderId.ContentLocation));
    }

    private static void WriteLanguages(IBufferWriter<byte> writer, HeaderField? field)
    {
        // Language tags may have comments (RFC 3282 2). Some senders wrongly add parameters, as in Accept-Language. The comments and the parameters are left
        // out.
        var tags = field is null ? [] : field.Unfolded.Split(',', MessageLimits.Languages + 1).Take(MessageLimits.Languages)
            .Select(tag => MimeParameterReader.Read(tag).Value).Where(tag => tag.Length > 0).ToArray();
        if (tags.Length == 0)
        {
            writer.Write("NIL"u8);
            return;
        }

        writer.Write("("u8);
        for (var i = 0; i < tags.Length; i++)
        {
            writer.Write(i == 0 ? ""u8 : " "u8);
            NStringWriter.WriteOctets(writer, tags[i]);
        }

        writer.Write(")"u8);
    }

    private static void WriteParameters(IBufferWriter<byte> writer, IReadOnlyList<(string Name, string Value)> parameters)
    {
        if (parameters.Count == 0)
        {
            writer.Write("NIL"u8);
            return;
        }

        var isFirst = true;
        foreach (var (name, value) in parameters)
        {
            writer.Write(isFirst ? "("u8 : " "u8);
            isFirst = false;
            NStringWriter.WriteOctets(writer, name);
            writer.Write(" "u8);
            NStringWriter.WriteOctets(writer, value);
        }

        writer.Write(")"u8);
    }
}
