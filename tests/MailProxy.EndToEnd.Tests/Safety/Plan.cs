namespace MailProxy.EndToEnd.Tests.Safety;

/// <summary>All that a seed decides: the proxy's settings, and how the servers around it behave.</summary>
internal sealed class Plan
{
    private static readonly string[] Logins = ["external", "token", "master", "password", "bearer", "common"];
    private static readonly string[] Protocols = ["imap", "pop3", "sieve", "submission", "mx", "lmtp"];

    public Plan(int seed)
    {
        (Seed, Draw) = (seed, new Draw(seed));
        var count = Draw.Of("providers", 1, 2, 2, 3);
        Providers = [.. Enumerable.Range(0, count).Select(index => new ProviderPlan(Draw, index, count))];
        Listeners = [.. Protocols.Where(protocol => Draw.Is($"listener {protocol}", 40)).DefaultIfEmpty("imap")];

        // Otherwise check would refuse nearly all services that leave the passwords to the stores.
        var logins = Providers.Any(provider => provider is { Kind: "http", SaysItChecks: false }) && Draw.Dares(60)
            ? ["password"] : Logins;
        Login = Draw.Of("default login", logins);
        StoreLogins =
            [Draw.Of("store's login", [.. Logins, "", "", "", .. logins]), Draw.Of("store's login", [.. logins, ""])];
        HasSubmissionPort = [Draw.Is("submission port"), Draw.Is("submission port")];
        HasTls = Draw.Is("TLS with clients", 6);
        Mechanisms = DrawMechanisms();
        MasterSeparator = Providers.Any(provider => provider.ListsUsers) ? Draw.Of("master separator", "", "*") : "";
        LmtpHasAddress = !Draw.Dares(5);
        Http = Draw.Of("HTTP", "none", "none", "basic", "page");
        Routing = Draw.Of("routing", "static", "consul");
        HasStateFile = Draw.Is("file for locks");
        Submission = Draw.Of("submission", "splice", "relay");
        Relay = Draw.Of("relay", "none", "none", "smarthost", "smarthost", "told", "account",
            Routing == "consul" ? "pool" : "told");
        CacheTime = Draw.Of("cache", "00:01:00", "00:00:00");
        LogsAll = Draw.Is("verbose log");
        StoreTls = Draw.Is("TLS with stores", 3) ? "implicit" : "none";
        DeliveryPort = Draw.Of("stores take mail by", "lmtp", "lmtp", "smtp");
        StoresHaveRealm = Draw.Is("stores complete short names", 70);
        StoresFoldCase = Draw.Is("stores fold case", 70);
        OffersUnauthenticate = Draw.Is("IMAP offers UNAUTHENTICATE");
        Pipelines = Draw.Is("clients pipeline");
        var hasAlias = JudgeOf(People.Carol) is { Kind: "file" or "ldap" };
        LockedName = Draw.Of(
            "locked as", People.Carol, "Carol@Example.ORG", hasAlias ? People.AliasOf(People.Carol) : People.Carol);
    }

    public int Seed { get; }

    public Draw Draw { get; }

    public ProviderPlan[] Providers { get; }

    public string[] Listeners { get; }

    public string Login { get; }

    /// <summary>For each of the two stores. Empty: <see cref="Login"/>.</summary>
    public string[] StoreLogins { get; }

    public bool[] HasSubmissionPort { get; }

    public bool HasTls { get; }

    /// <summary>Empty: the proxy's default.</summary>
    public string[] Mechanisms { get; }

    public string MasterSeparator { get; }

    public bool LmtpHasAddress { get; }

    public string Http { get; }

    public string Routing { get; }

    public bool HasStateFile { get; }

    public string Submission { get; }

    public string Relay { get; }

    public string CacheTime { get; }

    public bool LogsAll { get; }

    public string StoreTls { get; }

    public string DeliveryPort { get; }

    public bool StoresHaveRealm { get; }

    public bool StoresFoldCase { get; }

    public bool OffersUnauthenticate { get; }

    public bool Pipelines { get; }

    /// <summary>What the operator types after <c>user lock</c>.</summary>
    public string LockedName { get; }

    public bool TakesTokens => Providers.Any(provider => provider.Kind == "oauth");

    public bool TakesPasswords => Providers.Any(provider => provider.Kind != "oauth");

    public IEnumerable<string> FirstUsers =>
        Providers.SelectMany(provider => provider.FirstUsers.Where(user => AskedAbout(user).Contains(provider)));

    /// <summary>The providers that the manual says are asked about a name, in their order.</summary>
    public IEnumerable<ProviderPlan> AskedAbout(string user)
    {
        var domain = People.DomainOf(user);
        var asked = Providers.Any(provider => provider.ChainDomain == domain) ? domain : "";
        return Providers.Where(provider => provider.ChainDomain == asked);
    }

    public IEnumerable<ProviderPlan> ProvidersOf(string user) =>
        AskedAbout(user).Where(provider => provider.Knows(user));

    /// <summary>True for a service that has no local domain, if the catch-alls are in the lists after it.</summary>
    public bool ListsRecipientsAfter(ProviderPlan service) => service is { Kind: "http", LookUp: "none", Domains: [] }
        && Providers.TakeWhile(provider => provider != service)
            .All(provider => provider.CatchAll is null || provider.ChainDomain != service.ChainDomain);

    /// <summary>The provider that decides about a user's password.</summary>
    public ProviderPlan? JudgeOf(string user) =>
        ProvidersOf(user).FirstOrDefault(provider => provider.Kind != "oauth");

    private string[] DrawMechanisms()
    {
        List<string> possible = TakesTokens ? ["OAUTHBEARER", "XOAUTH2"] : [];
        possible.AddRange(TakesPasswords ? ["PLAIN", "LOGIN"] : []);
        possible.AddRange(TakesPasswords && HasTls ? ["EXTERNAL"] : []);
        possible.AddRange(Providers.Any(provider => provider.Kind is "file" or "sqlite") ? ["SCRAM-SHA-256"] : []);
        possible.AddRange(
            Providers.Any(provider => provider.Kind is "file" or "sqlite" or "http") ? ["CRAM-MD5"] : []);
        return Draw.Is("own list of mechanisms") ? [.. possible.Where(name => Draw.Is($"mechanism {name}", 70))] : [];
    }
}
