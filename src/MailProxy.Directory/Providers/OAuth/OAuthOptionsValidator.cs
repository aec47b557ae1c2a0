namespace MailProxy.Directory.Providers.OAuth;

internal static class OAuthOptionsValidator
{
    // Any service gets these scopes (OpenID Connect Core 5.4 and 11).
    private static readonly string[] CommonScopes = ["openid", "profile", "email", "address", "phone", "offline_access"];

    /// <summary>
    /// The algorithms that sign with a private key and verify with a public key (RFC 7518 3.1). HS256 and similar algorithms are not accepted. HS256 signs and
    /// verifies with the same key, so whoever can verify signatures can also forge them.
    /// </summary>
    public static IReadOnlyList<string> KnownAlgorithms { get; } = ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512"];

    public static IEnumerable<string> Validate(OAuthOptions options, string path) =>
        OfSource(options).Concat(OfUrls(options)).Concat(OfRules(options)).Concat(OfFiles(options)).Select(error => $"{path}:{error}")
            .Concat(SettingRanges.Validate(options, path))
            .Concat(SettingRanges.Validate(options.Introspection, $"{path}:{nameof(options.Introspection)}"));

    /// <summary>Returns the reason why a URL is forbidden, or null if it is allowed.</summary>
    /// <param name="allowHttp">True to allow HTTP without TLS to other machines. HTTP to this machine is always allowed.</param>
    public static string? ProblemOfUrl(string url, bool allowHttp)
    {
        if (!Uri.TryCreate(url, UriKind.Absolute, out var uri) || uri.Scheme is not ("http" or "https"))
        {
            return "is not an http or https URL";
        }

        if (uri.UserInfo.Length > 0 || uri.Fragment.Length > 0)
        {
            return "must not contain a password or a fragment";
        }

        var isLocal = uri.Host == "localhost" || (IPAddress.TryParse(uri.Host.Trim('[', ']'), out var address) && IPAddress.IsLoopback(address));
        return uri.Scheme == "https" || isLocal || allowHttp
            ? null
            : $"is not encrypted, so an attacker in the network could have forged tokens accepted; use https, or set {nameof(OAuthOptions.AllowHttp)}";
    }

    private static IEnumerable<string> OfSource(OAuthOptions options)
    {
        var sources = new[]
        {
            (nameof(options.DiscoveryUrl), options.DiscoveryUrl.Length > 0), (nameof(options.JwksUrl), options.JwksUrl.Length > 0),
            (nameof(options.KeyFile), options.KeyFile.Length > 0), (nameof(options.Introspection), options.Introspects),
        }.Where(source => source.Item2).Select(source => source.Item1).ToList();
        if (sources.Count > 1)
        {
            yield return $"{sources[1]}: {string.Join(" and ", sources)} exclude each other; give one.";
        }

        if (!options.Introspects && options.Issuer.Length == 0)
        {
            yield return $"{nameof(options.Issuer)}: name the issuer whose tokens are accepted, exactly as in the tokens (iss), like \"https://login.example.org/realms/mail\".";
        }

        if (TenantIssuer.IsTemplate(options.Issuer) != (options.Tenants.Count > 0) || !options.Tenants.All(tenant => Guid.TryParseExact(tenant, "D", out _)))
        {
            yield return $"{nameof(options.Tenants)}: belongs to an {nameof(options.Issuer)} with {TenantIssuer.Place}, and lists the ids of the accepted tenants, because anybody can create a tenant.";
        }

        if (TenantIssuer.IsTemplate(options.Issuer) && options.UserClaim == "email")
        {
            yield return $"{nameof(options.UserClaim)}: tenants can write any address into email; use upn or preferred_username.";
        }

        var mayLackAudience = options.Introspects && !options.Introspection.Urls.Exists(IsTokenInfo);
        var hasOwnScope = options.Scopes.Except(CommonScopes).Any();
        if (options.Audiences.Count == 0 && !(mayLackAudience && hasOwnScope))
        {
            yield return $"{nameof(options.Audiences)}: name the audiences (aud) of accepted tokens; otherwise a token for any other service would open the mailbox."
                + (mayLackAudience ? $" If the issuer sends no aud, name a scope that only mail has in {nameof(options.Scopes)}." : "");
        }

        if (options.Introspects && !options.Introspection.Urls.TrueForAll(IsTokenInfo)
            && (options.Introspection.ClientId.Length == 0 || options.Introspection.ClientSecretFile.Length == 0))
        {
            yield return $"{nameof(options.Introspection)}: give {nameof(options.Introspection.ClientId)} and {nameof(options.Introspection.ClientSecretFile)}; the issuer requires them (RFC 7662 2.1).";
        }
    }

    private static bool IsTokenInfo(string url) => Uri.TryCreate(url, UriKind.Absolute, out var uri) && TokenInfo.IsMeantBy(uri);

    private static IEnumerable<string> OfUrls(OAuthOptions options)
    {
        var isDiscovered = !options.Introspects && options is { JwksUrl.Length: 0, KeyFile.Length: 0, DiscoveryUrl.Length: 0, Issuer.Length: > 0 };
        IEnumerable<(string Name, string Url)> urls =
        [
            (nameof(options.Issuer), isDiscovered ? options.Issuer : ""), (nameof(options.DiscoveryUrl), options.DiscoveryUrl),
            (nameof(options.JwksUrl), options.JwksUrl),
            .. options.Introspection.Urls.Select(
                (url, index) => ($"{nameof(options.Introspection)}:{nameof(options.Introspection.Urls)}:{index}", url.Length > 0 ? url : "-")),
        ];
        return from entry in urls
               where entry.Url.Length > 0
               let problem = ProblemOfUrl(entry.Url, options.AllowHttp)
               where problem is not null
               select $"{entry.Name}: {problem}.";
    }

    private static IEnumerable<string> OfRules(OAuthOptions options)
    {
        foreach (var name in options.Algorithms.Where(name => !KnownAlgorithms.Contains(name)))
        {
            yield return $"{nameof(options.Algorithms)}: '{name}' is not a supported algorithm; use {string.Join(", ", KnownAlgorithms)}.";
        }

        if (options.UserClaim.Length == 0)
        {
            yield return $"{nameof(options.UserClaim)}: name the claim with the user's name.";
        }

        if (options.Domain.Length > 0 && Uri.CheckHostName(options.Domain) != UriHostNameType.Dns)
        {
            yield return $"{nameof(options.Domain)}: '{options.Domain}' is not a domain.";
        }

        foreach (var domain in options.Domains.Where(domain => Uri.CheckHostName(domain) != UriHostNameType.Dns))
        {
            yield return $"{nameof(options.Domains)}: '{domain}' is not a domain.";
        }

        if (options.Users.Length > 0 && options.Domains.Count > 0)
        {
            yield return $"{nameof(options.Domains)}: '{options.Users}' knows the domains; leave this empty.";
        }

        if (options.KeepKeys < options.Refresh)
        {
            yield return $"{nameof(options.KeepKeys)}: give at least {nameof(options.Refresh)}, {options.Refresh}.";
        }
    }

    private static IEnumerable<string> OfFiles(OAuthOptions options)
    {
        if (options.Introspection.ClientSecretFile is { Length: > 0 } secret && PasswordFile.FindProblem(secret) is { } wrong)
        {
            yield return $"{nameof(options.Introspection)}:{nameof(options.Introspection.ClientSecretFile)}: {wrong}.";
        }

        if (ServiceHttp.FindProblem(options.Authorities) is { } other)
        {
            yield return $"{nameof(options.Authorities)}: {other}";
        }

        if (options.KeyFile.Length > 0
            && ServiceHttp.FindFileProblem(options.KeyFile, () => KeySet.Parse(System.IO.File.ReadAllBytes(options.KeyFile))) is { } third)
        {
            yield return $"{nameof(options.KeyFile)}: {third}";
        }
    }
}
