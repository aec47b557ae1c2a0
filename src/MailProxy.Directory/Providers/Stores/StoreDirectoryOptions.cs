namespace MailProxy.Directory.Providers.Stores;

/// <summary>The settings in the section <c>Directory:Store</c>: the stores check the passwords, and know who exists.</summary>
public sealed class StoreDirectoryOptions
{
    /// <summary>
    /// Your mail domains. Only names in these domains can log in, and their mail goes to the stores. Empty: each name is
    /// tried at its store, and no domain is local.
    /// </summary>
    public List<string> Domains { get; set; } = [];

    /// <summary>Domain that is added to a name without one. Empty: such a name is tried as it is, if Domains is empty too, or with ShortNames.</summary>
    public string DefaultDomain { get; set; } = "";

    /// <summary>
    /// Try login names without a domain, such as web1p1, as they are. Leave this off if a store also knows such an account
    /// by its address, because a hold, a pin or a domain's lock covers only one name.
    /// </summary>
    public bool ShortNames { get; set; }

    public IEnumerable<string> Validate(string path)
    {
        foreach (var domain in Domains.Where(domain => AddressName.ParseDomain(domain) is null))
        {
            yield return $"{path}:{nameof(Domains)}: '{domain}' is not a domain.";
        }

        if (DefaultDomain.Length == 0)
        {
            yield break;
        }

        if (ShortNames)
        {
            yield return $"{path}:{nameof(ShortNames)}: {nameof(DefaultDomain)} completes each name without a domain. Set only one of the two.";
        }

        if (AddressName.ParseDomain(DefaultDomain) is null)
        {
            yield return $"{path}:{nameof(DefaultDomain)}: '{DefaultDomain}' is not a domain.";
        }
        else if (Domains.Count > 0 && !new DomainSet(Domains).Contains(DefaultDomain))
        {
            yield return $"{path}:{nameof(DefaultDomain)}: add '{DefaultDomain}' to {nameof(Domains)}.";
        }
    }
}
