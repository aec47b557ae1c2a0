namespace MailProxy.Directory.Providers.File;

/// <summary>The domains that are configured for a directory. An international domain is found in both of its forms, Unicode and ASCII.</summary>
internal sealed class DomainSet
{
    private readonly FrozenDictionary<string, string> _domains;

    public DomainSet(IEnumerable<string> domains) => _domains = domains
        .Select(LowerCase.Of)
        .DistinctBy(DomainForms.ToAscii)
        .ToFrozenDictionary(DomainForms.ToAscii, StringComparer.OrdinalIgnoreCase);

    public bool IsEmpty => _domains.Count == 0;

    public UserListing Listing => IsEmpty ? UserListing.Failed("its settings name no Domains") : UserListing.Of(_domains.Keys);

    public bool Contains(string domain) => _domains.ContainsKey(DomainForms.ToAscii(LowerCase.Of(domain)));

    public bool HasDomainOf(string name) => name.LastIndexOf('@') is > 0 and var at && at < name.Length - 1 && Contains(name[(at + 1)..]);

    /// <summary>Returns the name with its domain in the form that the settings use: Unicode or ASCII.</summary>
    public string AsKnown(string name)
    {
        var form = OneForm(name);
        var at = name.LastIndexOf('@');
        return at < 0 || !Contains(name[(at + 1)..]) || form.EndsWith(name[at..], StringComparison.OrdinalIgnoreCase)
            ? name : name[..at] + form[form.LastIndexOf('@')..];
    }

    /// <summary>
    /// Returns the name in lower case, with its domain in the form that the settings use: Unicode or ASCII. A domain that is not configured is returned in
    /// ASCII. This method is for directories whose answers do not include the user's name.
    /// </summary>
    public string OneForm(string name)
    {
        var lower = LowerCase.Of(name);
        var at = lower.LastIndexOf('@');
        if (at < 0 || (Ascii.IsValid(lower) && !lower.Contains("xn--", StringComparison.Ordinal)))
        {
            // Most domains have only ASCII letters, and therefore only one form.
            return lower;
        }

        var domain = lower[(at + 1)..];
        var ascii = DomainForms.ToAscii(domain);
        var form = _domains.GetValueOrDefault(ascii, ascii);
        return form == domain ? lower : $"{lower[..at]}@{form}";
    }
}
