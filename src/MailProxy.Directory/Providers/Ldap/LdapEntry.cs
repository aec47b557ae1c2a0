namespace MailProxy.Directory.Providers.Ldap;

/// <summary>The data of an LDAP entry, copied from the objects of the LDAP library.</summary>
/// <param name="Values">The values of each attribute. Attribute names are case-insensitive.</param>
internal sealed record LdapEntry(string Dn, IReadOnlyDictionary<string, string[]> Values)
{
    /// <summary>The attributes that have too many values for one answer. Each attribute comes with the position of the first value that is missing.</summary>
    public IReadOnlyDictionary<string, int> Unread { get; init; } = new Dictionary<string, int>();

    /// <summary>Returns the values of an attribute, or an empty array if the entry does not have the attribute.</summary>
    public string[] this[string attribute] => Values.GetValueOrDefault(attribute) ?? [];

    public static LdapEntry From(SearchResultEntry entry)
    {
        string[] ValuesOf(string name) =>
            [.. entry.Attributes[name].GetValues(typeof(byte[])).Select(octets => Encoding.UTF8.GetString((byte[])octets))];
        return From(entry.DistinguishedName, entry.Attributes.AttributeNames.Cast<string>().Select(name => (name, ValuesOf(name))));
    }

    public static LdapEntry From(string dn, IEnumerable<(string Name, string[] Values)> attributes)
    {
        var values = new Dictionary<string, string[]>(StringComparer.OrdinalIgnoreCase);
        Dictionary<string, int>? unread = null;
        foreach (var (name, these) in attributes)
        {
            if (!ValueRange.TryParse(name, out var range))
            {
                // A server may return an attribute twice: as "member;range=0-1499" with a part of the values, and as "member" with no values. Append instead of
                // assigning, so that the empty list does not overwrite the values.
                values[name] = [.. values.GetValueOrDefault(name) ?? [], .. these];
                continue;
            }

            values[range.Attribute] = [.. values.GetValueOrDefault(range.Attribute) ?? [], .. these];
            if (range.Next is { } next)
            {
                (unread ??= new(StringComparer.OrdinalIgnoreCase))[range.Attribute] = next;
            }
        }

        var read = new LdapEntry(dn, values);
        return unread is null ? read : read with { Unread = unread };
    }

    public LdapEntry With(string attribute, IEnumerable<string> more) =>
        this with { Values = new Dictionary<string, string[]>(Values, StringComparer.OrdinalIgnoreCase) { [attribute] = [.. this[attribute], .. more] } };

    /// <summary>Returns only the entry's name. The attributes are left out, because they may contain passwords.</summary>
    public override string ToString() => Dn;
}
