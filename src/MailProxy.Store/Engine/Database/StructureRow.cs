namespace MailProxy.Store.Engine.Database;

/// <summary>
/// Values of <see cref="StoreTable.Structures"/>. A stored BODYSTRUCTURE ends with a format number, which <see cref="Read"/> removes. Older releases of the
/// store do not remove the number, so after a downgrade clients see it. This is harmless, because clients must accept unknown body extensions (RFC 3501 9).
/// </summary>
internal static class StructureRow
{
    // The format's version. Increase it when you change how a message's structure is written. Values in version 1 of the format contain no version number.
    private static ReadOnlySpan<byte> Version => " 2)"u8;

    public static byte[] Write(MessageStructure structure)
    {
        ReadOnlySpan<byte> body = structure.BodyStructure;
        var hasVersion = body is [.., (byte)')'];
        var length = 8 + structure.Envelope.Length + structure.Body.Length + body.Length;
        var value = new byte[hasVersion ? length - 1 + Version.Length : length];
        BinaryPrimitives.WriteInt32LittleEndian(value, structure.Envelope.Length);
        BinaryPrimitives.WriteInt32LittleEndian(value.AsSpan(4), structure.Body.Length);
        var rest = value.AsSpan(8);
        structure.Envelope.CopyTo(rest);
        structure.Body.CopyTo(rest[structure.Envelope.Length..]);
        body.CopyTo(rest[(structure.Envelope.Length + structure.Body.Length)..]);
        if (hasVersion)
        {
            Version.CopyTo(value.AsSpan(length - 1));
        }

        return value;
    }

    /// <summary>True if an older version of the store wrote the value. Older versions may have described the message wrongly.</summary>
    public static bool IsOld(ReadOnlySpan<byte> value) => value is [.., (byte)')'] && !value.EndsWith(Version);

    public static ReadOnlySpan<byte> EnvelopeOf(ReadOnlySpan<byte> value) => value.Slice(8, BinaryPrimitives.ReadInt32LittleEndian(value));

    /// <summary>Reads a value of any format version.</summary>
    public static MessageStructure Read(ReadOnlySpan<byte> value)
    {
        var envelope = BinaryPrimitives.ReadInt32LittleEndian(value);
        var body = BinaryPrimitives.ReadInt32LittleEndian(value[4..]);
        var rest = value[8..];
        var structure = rest[(envelope + body)..];
        return new(
            rest[..envelope].ToArray(),
            rest.Slice(envelope, body).ToArray(),
            structure.EndsWith(Version) ? [.. structure[..^Version.Length], (byte)')'] : structure.ToArray());
    }
}
