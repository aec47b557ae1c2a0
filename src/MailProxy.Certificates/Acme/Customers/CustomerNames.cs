namespace MailProxy.Certificates.Acme.Customers;

/// <summary>The host names that get customers' certificates. Each name belongs to one customer. A client's SNI never adds one.</summary>
internal sealed class CustomerNames
{
    public const string Placeholder = "{domain}";

    private const char Undecoded = '\ufffd';

    private static readonly IdnMapping Mapping = new() { UseStd3AsciiRules = true };

    private readonly Dictionary<string, List<string>> _byCustomer = new(StringComparer.Ordinal);
    private readonly HashSet<string> _taken;

    /// <param name="own">The names of the proxies' own certificate, which are left out.</param>
    /// <param name="lines">Those of <c>Acme:CustomerFile</c>. A line has the names of one certificate.</param>
    /// <param name="patterns">Each has <see cref="Placeholder"/>.</param>
    public CustomerNames(IEnumerable<string> own, IEnumerable<string> lines, IReadOnlyList<string> patterns, IEnumerable<string> domains)
    {
        _taken = new(own, StringComparer.Ordinal);
        foreach (var (index, line) in lines.Index())
        {
            var words = line.Split('#')[0].Split([' ', '\t', ',', '\u00a0'], StringSplitOptions.RemoveEmptyEntries);
            if (Array.Find(words, word => HostNameOf(word) is null) is { } wrong)
            {
                Skipped.Add(index + 1, wrong, wrong.Contains(Undecoded, StringComparison.Ordinal) ? "is not in UTF-8" : "is not a host name");
            }
            else if (words.Length > AcmeOptions.MostNames)
            {
                Skipped.Add(index + 1, line, $"has more than {AcmeOptions.MostNames} names");
            }
            else if (words.Length > 0)
            {
                Add(HostNameOf(words[0])!, words);
            }
        }

        foreach (var domain in domains.Select(HostNameOf).OfType<string>())
        {
            Add(domain, patterns.Select(pattern => pattern.Replace(Placeholder, domain, StringComparison.Ordinal)));
        }
    }

    public IReadOnlyDictionary<string, List<string>> ByCustomer => _byCustomer;

    public SkippedLines Skipped { get; } = new();

    /// <summary>Returns a name in lower case and ASCII, or null if no CA issues a certificate for it. A wildcard is no name here.</summary>
    public static string? HostNameOf(string text)
    {
        try
        {
            var name = Mapping.GetAscii(text.ToLowerInvariant()).TrimEnd('.');
            var lastDot = name.LastIndexOf('.');
            var isName = Uri.CheckHostName(name) == UriHostNameType.Dns && lastDot > 0 && char.IsAsciiLetter(name[lastDot + 1]);
            return isName && !text.Contains(Undecoded, StringComparison.Ordinal) ? name : null;
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    private void Add(string customer, IEnumerable<string> names)
    {
        foreach (var name in names.Select(HostNameOf).OfType<string>())
        {
            if (!_taken.Contains($"*{name[name.IndexOf('.', StringComparison.Ordinal)..]}") && _taken.Add(name))
            {
                _byCustomer.TryAdd(customer, []);
                _byCustomer[customer].Add(name);
            }
        }
    }
}
