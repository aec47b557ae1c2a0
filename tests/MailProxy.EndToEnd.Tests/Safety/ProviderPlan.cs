namespace MailProxy.EndToEnd.Tests.Safety;

/// <summary>One provider of the directory, and the service or file behind it.</summary>
internal sealed class ProviderPlan
{
    private const string Both = $"{People.OrgDomain} {People.NetDomain}";

    public ProviderPlan(Draw draw, int index, int count)
    {
        Name = $"provider-{index}";
        Kind = draw.Of(
            "provider", "file", "file", "sqlite", "ldap", "static", "http", "http", "http", "oauth", "oauth", "store");
        ChainDomain = count > 1
            ? draw.Of("domain in the chain", "", "", "", "", People.OrgDomain, People.NetDomain) : "";
        Domains = draw.Of("domains", "", People.OrgDomain, Both, Both)
            .Split(' ', StringSplitOptions.RemoveEmptyEntries);
        DefaultDomain = draw.Of("default domain", "", "", People.OrgDomain, People.NetDomain);
        Users = draw.Of("users", "all", "all", "staff", "customers") switch
        {
            "staff" => [People.Alice, People.Carol, People.Admin],
            "customers" => [People.Bob, People.Namesake],
            _ => People.All,
        };
        if (ListsUsers)
        {
            Domains = [.. Users.Select(People.DomainOf).Distinct()];
            DefaultDomain = Domains.Contains(DefaultDomain) ? DefaultDomain : "";
            CatchAll = draw.Is("catch-all") ? Users[0] : null;
            HasHomes = draw.Is("homes");
            LdapMode = Kind == "ldap" ? draw.Of("ldap mode", "bind", "hash") : "";
        }
        else if (Kind == "http")
        {
            ChecksPasswords = draw.Is("service checks passwords", 60);
            SaysItChecks = ChecksPasswords && draw.Is("ChecksPasswords", 70);
            AuthPass = draw.Of("Auth-Pass", "none", "none", "client's", "store's");
            HasAuthUser = draw.Is("Auth-User");
            AuthServer = draw.Of("Auth-Server", "none", "id", "address", "unlisted");
            LookUp = draw.Of("LookUp", "none", "auth");
        }
        else if (Kind == "oauth")
        {
            Introspects = draw.Is("introspection");
            HasAudiences = draw.Is("audiences", 75);
            HasScopes = draw.Is("scopes");
            UsersProvider = count > 1 && draw.Is("OAuth:Users", 60) ? (index + 1) % count : null;
        }
        else if (Kind == "store")
        {
            ShortNames = DefaultDomain.Length == 0 && draw.Is("ShortNames");
        }
    }

    public string Name { get; }

    public string Kind { get; }

    public string ChainDomain { get; }

    public string[] Domains { get; }

    public string DefaultDomain { get; }

    /// <summary>Who is in the file, the database or the auth_http service.</summary>
    public string[] Users { get; }

    /// <summary>Who gets the mail for unknown names in example.org.</summary>
    public string? CatchAll { get; }

    public bool HasHomes { get; }

    public string LdapMode { get; } = "";

    public bool ChecksPasswords { get; }

    public bool SaysItChecks { get; }

    public string AuthPass { get; } = "";

    public bool HasAuthUser { get; }

    public string AuthServer { get; } = "";

    public string LookUp { get; } = "";

    public bool Introspects { get; }

    public bool HasAudiences { get; }

    public bool HasScopes { get; }

    public int? UsersProvider { get; }

    public bool ShortNames { get; }

    /// <summary>Such a provider also has aliases and master users.</summary>
    public bool ListsUsers => Kind is "file" or "sqlite" or "ldap";

    /// <summary>
    /// Users whom only this provider has. Until it has read a password, it runs a slow hash for each unknown name.
    /// </summary>
    public string[] FirstUsers =>
        Kind == "sqlite" || LdapMode == "hash" ? [$"{Name}@{People.OrgDomain}", $"{Name}@{People.NetDomain}"] : [];

    public bool Knows(string user) => Kind switch
    {
        "static" or "store" => Domains.Length == 0 || Domains.Contains(People.DomainOf(user)),
        "oauth" => UsersProvider is null && Domains.Contains(People.DomainOf(user)),
        _ => Users.Contains(user),
    };
}
