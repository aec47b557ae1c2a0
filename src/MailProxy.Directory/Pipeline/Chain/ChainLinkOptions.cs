namespace MailProxy.Directory.Pipeline.Chain;

/// <summary>The settings of one provider in the section <c>Directory:Chain</c>.</summary>
public sealed class ChainLinkOptions : ProviderOptions
{
    /// <summary>Name of this provider in the log and in 'mailproxy user test'. Empty: the value of Provider.</summary>
    public string Name { get; set; } = "";

    internal string EffectiveName => Name.Length > 0 ? Name : Provider;

    /// <summary>
    /// Domains of this provider; *.example.org means all subdomains. A listed domain is handled only by the providers that list it. Empty: this provider is
    /// asked about all domains that no provider lists, and about names without a domain.
    /// </summary>
    public List<string> Domains { get; set; } = [];

    internal override bool HasChainDomains => Domains.Count > 0;

    /// <summary>True if the chain asks both providers about some domain.</summary>
    internal bool HasSameUsersAs(ChainLinkOptions other) =>
        Domains.Count + other.Domains.Count == 0 || Domains.Intersect(other.Domains, StringComparer.OrdinalIgnoreCase).Any();

    public override IEnumerable<string> Validate(string path)
    {
        foreach (var domain in Domains.Where(
            domain => Uri.CheckHostName(domain.StartsWith("*.", StringComparison.Ordinal) ? domain[2..] : domain) != UriHostNameType.Dns))
        {
            yield return $"{path}:{nameof(Domains)}: '{domain}' is not a domain.";
        }

        foreach (var error in base.Validate(path))
        {
            yield return error;
        }
    }
}
