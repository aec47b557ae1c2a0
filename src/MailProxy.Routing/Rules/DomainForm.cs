namespace MailProxy.Routing.Rules;

/// <summary>
/// Converts internationalized domains between their two forms (RFC 5890, section 2.3.2.1), such as <c>münchen.example</c> and <c>xn--mnchen-3ya.example</c>.
/// The directory uses one of the forms, and an operator may write the other form into a Consul key.
/// </summary>
internal static class DomainForm
{
    private static readonly IdnMapping Mapping = new();

    /// <summary>Returns the other form (ASCII or Unicode) of a domain, or null if the domain has only one form.</summary>
    /// <param name="domain">The domain in lower case.</param>
    public static string? Other(string domain)
    {
        if (!MayHaveOther(domain))
        {
            return null;
        }

        try
        {
            return Ascii.IsValid(domain) ? Mapping.GetUnicode(domain) : Mapping.GetAscii(domain);
        }
        catch (ArgumentException)
        {
            // The domain is not valid, so it has no other form.
            return null;
        }
    }

    /// <summary>
    /// Returns the name of a user or domain, with the domain in its other form (ASCII or Unicode). Returns null if the domain has only one form.
    /// </summary>
    public static string? OtherName(string name)
    {
        var at = name.LastIndexOf('@') + 1;
        return MayHaveOther(name.AsSpan(at)) && Other(name[at..]) is { } other && other != name[at..] ? name[..at] + other : null;
    }

    /// <summary>Makes each value available under both forms of the domain in its key (ASCII and Unicode). Existing values are never overwritten.</summary>
    /// <param name="values">The values, by user or domain.</param>
    /// <param name="unreadable">The users or domains whose values cannot be read. They stay without a value, even if the domain's other form has one.</param>
    /// <param name="isExact">
    /// Returns true if a value must not be listed under the other form, e.g. the pin of a user who is being moved. Null if all values are listed under both
    /// forms.
    /// </param>
    public static IReadOnlyDictionary<string, T> WithOtherNames<T>(
        IReadOnlyDictionary<string, T> values, IReadOnlyDictionary<string, string> unreadable, Func<T, bool>? isExact = null)
    {
        Dictionary<string, T>? all = null;
        foreach (var (name, value) in values)
        {
            if (OtherName(name) is { } other && !unreadable.ContainsKey(other) && isExact?.Invoke(value) != true)
            {
                all ??= values.ToDictionary(StringComparer.Ordinal);
                all.TryAdd(other, value);
            }
        }

        return all ?? values;
    }

    private static bool MayHaveOther(ReadOnlySpan<char> domain) => !Ascii.IsValid(domain) || domain.Contains("xn--", StringComparison.Ordinal);
}
