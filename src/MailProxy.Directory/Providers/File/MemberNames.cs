namespace MailProxy.Directory.Providers.File;

/// <summary>Knows which member names a JSON object may have, and remembers which of them have been found.</summary>
/// <param name="known">The possible names, at most 32.</param>
internal struct MemberNames(string[] known)
{
    private uint _seen;

    public readonly bool Has(string name) => (_seen & Bit(name)) != 0;

    /// <summary>Marks a member as found. Returns false if the member was found before.</summary>
    public bool Add(string name)
    {
        var isNew = !Has(name);
        _seen |= Bit(name);
        return isNew;
    }

    /// <summary>Returns the name at the reader's position. Null if this name is not allowed.</summary>
    public readonly string? Find(ref Utf8JsonReader reader)
    {
        foreach (var name in known)
        {
            if (reader.ValueIsEscaped ? reader.ValueTextEquals(name) : Ascii.Equals(reader.ValueSpan, name))
            {
                return name;
            }
        }

        return null;
    }

    public readonly override string ToString() => string.Join(", ", known);

    private readonly uint Bit(string name) => 1u << Array.IndexOf(known, name);
}
