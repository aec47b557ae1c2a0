using System.Collections.Concurrent;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using MailProxy.Testing;
using MailProxy.Testing.OAuth;
using static MailProxy.EndToEnd.Tests.Safety.People;

namespace MailProxy.EndToEnd.Tests.Safety;

/// <summary>The right and wrong credentials that clients try at a site.</summary>
internal sealed class Keys(Plan plan, People people, TestIssuer issuer)
{
    private static readonly ConcurrentDictionary<string, X509Certificate2> Certificates = new();

    /// <summary>Right credentials under each of the user's names. The first has the address and password.</summary>
    public IEnumerable<Credentials> Of(string user)
    {
        var passwords = NamesOf(user).Select(name => new Credentials("password", name, PasswordOf(user)));

        // The provider static has one password for all, so the name alone says who logs in.
        passwords = passwords.Take(plan.JudgeOf(user)?.Kind == "static" ? 2 : 4);
        Credentials[] certificates = plan.Mechanisms.Contains("EXTERNAL")
            ? [new("certificate", user, "", "", CertificateOf(user))] : [];

        // Where no provider resolves aliases for the issuer, a token for an alias is that of one more user.
        var isResolved = plan.Providers.Where(provider => provider.Kind == "oauth").All(
            provider => provider.UsersProvider is { } index
                && plan.Providers[index] is { ListsUsers: true } or { LookUp: "auth" });
        return [.. passwords, .. Tokens(user), .. user == Carol && isResolved ? Tokens(AliasOf(user)) : [],
            .. certificates];
    }

    // For the provider static, a name with a separator is one more user.
    public IEnumerable<Credentials> OfMaster(string user) => plan.JudgeOf(Admin)?.Kind == "static" ? [] :
        [new("password", Admin, PasswordOf(Admin), user), new("password", $"{user}*{Admin}", PasswordOf(Admin))];

    public IEnumerable<Credentials> OwnPasswords(string user) =>
        [.. NamesOf(user).Select(name => new Credentials("password", name, people.PasswordOf(user)))];

    public IEnumerable<Credentials> Swapped() =>
    [
        new("password", people.PasswordOf(Alice), Alice),
        new("password", $"p@{people.Secret("a password with an at sign")}", Alice),
    ];

    public IEnumerable<Credentials> WrongPasswords()
    {
        var wrong = people.Secret("a wrong password");
        List<Credentials> all =
        [
            .. NamesOf(Alice).Select(name => new Credentials("password", name, wrong)),
            new("password", Bob, people.PasswordOf(Alice)), new("password", Bob, ""),
            new("password", Carol, people.PasswordOf(Namesake)),
            new("password", Namesake, people.PasswordOf(Carol)),
            new("password", $"nobody@{OrgDomain}", people.PasswordOf(Alice)),
            .. OfMaster(Carol).Select(given => given with { Secret = wrong }),
        ];
        if (plan.Providers.Any(provider => provider.Kind == "static") && plan.JudgeOf(Alice) is { Kind: not "static" })
        {
            // With this default domain, the short name is that of another user.
            var names = NamesOf(Alice)
                .Take(plan.Providers.Any(provider => provider.DefaultDomain == NetDomain) ? 2 : 3);
            all.AddRange(
                names.Select(name => new Credentials("password", name, people.Secret(SiteDirectory.StaticPassword))));
        }

        return all;
    }

    // Where the settings name no audience, only the scope tells the services apart.
    public IEnumerable<Credentials> ForeignTokens() => Tokens(Alice, claims =>
    {
        claims["aud"] = "wiki";
        claims["scope"] = plan.Providers.All(provider => provider.Kind != "oauth" || provider.HasAudiences)
            ? "openid imap" : "openid wiki";
    });

    public IEnumerable<Credentials> ForgedTokens() =>
        from own in Tokens(Alice)
        from other in Tokens(Bob)
        select other with { Secret = $"{other.Secret[..other.Secret.LastIndexOf('.')]}.{own.Secret.Split('.')[2]}" };

    // The provider static without domains says that everybody is a user.
    public IEnumerable<Credentials> OfOutsider() =>
        plan.Providers.Any(provider => provider is { Kind: "static", Domains: [] })
            ? [] : [.. Tokens(Outsider), new("password", Outsider, people.Secret("a wrong password"))];

    private static string[] NamesOf(string user) => [user, user.ToUpperInvariant(), ShortOf(user), AliasOf(user)];

    private static X509Certificate2 CertificateOf(string user) => Certificates.GetOrAdd(user, _ =>
    {
        var names = new SubjectAlternativeNameBuilder();
        names.AddEmailAddress(user);
        return TestAuthority.Shared.Issuer.IssueClient(
            "user", TestAuthority.NotBefore, TestAuthority.NotAfter, names.Build());
    });

    private string PasswordOf(string user) =>
        plan.JudgeOf(user)?.Kind == "static" ? people.Secret(SiteDirectory.StaticPassword) : people.PasswordOf(user);

    private Credentials[] Tokens(string user, Action<JsonObject>? change = null)
    {
        if (!plan.TakesTokens)
        {
            return [];
        }

        var claims = issuer.Claims(user);
        claims["exp"] = issuer.Now() + 3_600;
        change?.Invoke(claims);
        var header = new JsonObject { ["alg"] = issuer.Key.Algorithm, ["typ"] = "at+jwt", ["kid"] = issuer.Key.Id };
        var token = issuer.Key.Sign(header, claims);
        claims["active"] = true;
        issuer.Active[token] = claims;
        people.Keep(token.Split('.')[2], "a token");
        return [new("token", user, token)];
    }
}
