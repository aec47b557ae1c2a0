namespace MailProxy.Directory.Providers.Ldap;

/// <summary>
/// Finds out which domains are local. The methods block while they ask the directory, so they must be called on the LDAP provider's own threads.
/// </summary>
internal sealed class LdapDomains(LdapDirectoryOptions options, LdapQueries queries, TimeProvider time)
{
    // The maximum number of cached answers about domains. Without the cache, nearly every address lookup would need a second search.
    private const int Entries = 10_000;

    private static readonly TimeSpan Memory = TimeSpan.FromMinutes(1);

    private readonly FrozenSet<string> _listed =
        options.Domains.Select(domain => DomainForms.ToAscii(LowerCase.Of(domain))).ToFrozenSet(StringComparer.Ordinal);
    private readonly ConcurrentLru<string, (bool IsOurs, long At)> _asked = new(Entries);

    /// <summary>
    /// Checks the domain against the settings, without asking the LDAP server. Returns true if the domain may be local, and false if it is certainly foreign.
    /// </summary>
    public bool MayBeOurs(LdapName name) => name.Domain.Length == 0 || _listed.Count == 0 || options.DomainFilter.Length > 0 || _listed.Contains(name.Domain);

    /// <summary>Returns true if the domain is local. The directory is asked if necessary. A name without a domain counts as local.</summary>
    public bool IsOurs(LdapName name, Deadline deadline)
    {
        if (name.Domain.Length == 0 || _listed.Contains(name.Domain))
        {
            return true;
        }

        if (options.DomainFilter.Length == 0)
        {
            return false;
        }

        if (_asked.TryGet(name.Domain, out var known) && time.GetElapsedTime(known.At) < Memory)
        {
            return known.IsOurs;
        }

        var isOurs = queries.IsDomain(name, deadline) == true;
        _asked.AddOrUpdate(name.Domain, (isOurs, time.GetTimestamp()));
        return isOurs;
    }
}
