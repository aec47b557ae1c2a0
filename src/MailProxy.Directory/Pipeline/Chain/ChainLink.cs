using MailProxy.Directory.Providers.OAuth;

namespace MailProxy.Directory.Pipeline.Chain;

internal sealed class ChainLink
{
    private readonly HashSet<string> _domains;
    private readonly string[] _parents;

    public ChainLink(ChainLinkOptions options, IDirectoryProvider provider)
    {
        Provider = provider;
        Name = options.EffectiveName;
        MissingDomains = options.MissingDomains;
        Users = options.IsOAuth && options.OAuth.Users.Length > 0 ? options.OAuth.Users : null;
        TokenNames = Users is null ? null : new TokenUser(options.OAuth);
        string[] domains = [.. options.Domains.Select(domain => DomainForms.ToAscii(LowerCase.Of(domain)))];
        _domains = domains.Where(domain => !domain.StartsWith('*')).ToHashSet(StringComparer.Ordinal);
        _parents = [.. domains.Where(domain => domain.StartsWith('*')).Select(domain => domain[1..])];
    }

    public string Name { get; }

    /// <summary>
    /// If this provider only verifies tokens: the name of another provider, which looks up the users. Null if this provider looks up its users itself.
    /// </summary>
    public string? Users { get; }

    /// <summary>Completes and compares names as the issuer's settings say. Null if <see cref="Users"/> is null.</summary>
    public TokenUser? TokenNames { get; }

    public IDirectoryProvider Provider { get; }

    /// <inheritdoc cref="ProviderOptions.MissingDomains"/>
    public string? MissingDomains { get; }

    /// <summary>True if the provider lists no domains. It is then responsible for all domains that no other provider lists.</summary>
    public bool IsForAll => _domains.Count == 0 && _parents.Length == 0;

    /// <summary>The link's own list of domains, or null if only its provider can list them.</summary>
    public IEnumerable<string>? ListedDomains => IsForAll || _parents.Length > 0 ? null : _domains;

    public bool Names(string domain) => DomainForms.ToAscii(LowerCase.Of(domain)) is var one
        && (_domains.Contains(one) || _parents.Any(parent => one.Length > parent.Length && one.EndsWith(parent, StringComparison.Ordinal)));
}
