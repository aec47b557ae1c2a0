namespace MailProxy.Directory.Providers.File;

/// <summary>The domains in the users' file. The domains are read before the users, because every user's domain must be one of them.</summary>
internal sealed class FileDomains
{
    private readonly string _configured;
    private readonly OctetTable _octets = new();
    private FileError? _place;

    private FileDomains(string defaultDomain) => _configured = defaultDomain;

    public int Count => _octets.Count;

    /// <summary>The domain that is added to names without a domain, in canonical form. Null if every name must have a domain.</summary>
    public string? Default { get; private set; }

    /// <summary>True if the default domain is written in Unicode, and not in ASCII (xn--).</summary>
    public bool IsDefaultInLetters { get; private set; }

    /// <summary>True if the file was changed while it was read: the second pass found different domains than the first pass.</summary>
    public bool HaveChanged { get; private set; }

    /// <summary>Reads the file up to the end of its domains. A domain that is not valid is skipped here, and reported by <see cref="Judge"/>.</summary>
    /// <param name="defaultDomain">The default domain from the configuration, which may be empty.</param>
    public static FileDomains Find(JsonFile file, string defaultDomain)
    {
        var domains = new FileDomains(defaultDomain);
        var isFound = !file.Begin();
        while (!isFound && file.ReadMember())
        {
            isFound = file is { Member: "domains", Kind: JsonTokenType.StartArray };
            while (isFound && file.ReadEntry(out var entry))
            {
                if (entry.Kind == JsonTokenType.String && AddressName.ParseDomain(entry.ToString()) is { } domain)
                {
                    domains._octets.Add(Encoding.UTF8.GetBytes(domain));
                    domains.IsDefaultInLetters |= !Ascii.IsValid(entry.Text.Span);
                }
            }
        }

        domains.Default = defaultDomain.Length > 0 ? AddressName.ParseDomain(defaultDomain)
            : domains.Count == 1 ? Encoding.UTF8.GetString(domains._octets[0])
            : null;
        domains.IsDefaultInLetters = defaultDomain.Length > 0 ? !Ascii.IsValid(defaultDomain) : domains.IsDefaultInLetters;
        return domains;
    }

    public IEnumerable<string> All => Enumerable.Range(0, Count).Select(index => Encoding.UTF8.GetString(_octets[index]));

    public bool Contains(ReadOnlySpan<byte> domain) => _octets.Find(domain) >= 0;

    public void Judge(JsonFile file)
    {
        _place = file.MemberError("");
        var forms = new Dictionary<string, string>(StringComparer.Ordinal);
        while (file.ReadEntry(out var entry))
        {
            if (!entry.IsString())
            {
                continue;
            }

            var text = entry.ToString();
            if (AddressName.ParseDomain(text) is not { } domain)
            {
                entry.Fail(FileErrors.HasBlankAtEnd(entry.Text.Span) ? "has a blank at its beginning or end; take it out" : "is not a domain");
            }
            else if (!forms.TryAdd(domain, LowerCase.Of(text)) && forms[domain] == LowerCase.Of(text))
            {
                entry.Fail($"{domain} is here twice; keep one");
            }
            else
            {
                HaveChanged |= !Contains(Encoding.UTF8.GetBytes(domain));
            }
        }

        HaveChanged |= forms.Count != Count;
    }

    /// <summary>Checks the list of domains as a whole. Adds an error if the file has no domains, or if the default domain is not in the list.</summary>
    /// <param name="root">The location to report for these errors if the file has no list of domains.</param>
    public void JudgeWhole(FileError root, FileErrors errors)
    {
        var place = _place ?? root;
        if (Count == 0)
        {
            errors.Add(place with { Message = "names no domain: write \"domains\": [\"example.org\"] with the domains of the users" });
        }

        if (_configured.Length > 0 && (Default is null || !Contains(Encoding.UTF8.GetBytes(Default))))
        {
            errors.Add(place with { Message = $"the configured DefaultDomain '{_configured}' is not among the domains; add it or change DefaultDomain" });
        }
    }
}
