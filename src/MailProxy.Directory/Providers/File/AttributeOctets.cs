namespace MailProxy.Directory.Providers.File;

/// <summary>Serialises a user's attributes into one byte sequence. Users with the same attributes share one copy.</summary>
internal static class AttributeOctets
{
    public static void Write(ArrayBufferWriter<byte> octets, string name, string value)
    {
        octets.Write(name);
        octets.Write(value);
    }

    public static IReadOnlyDictionary<string, string> Read(ReadOnlySpan<byte> octets)
    {
        if (octets.IsEmpty)
        {
            return FrozenDictionary<string, string>.Empty;
        }

        var attributes = new Dictionary<string, string>(StringComparer.Ordinal);
        while (!octets.IsEmpty)
        {
            var name = OctetWriter.Read(ref octets);
            attributes.Add(name, OctetWriter.Read(ref octets));
        }

        return attributes;
    }
}
