using System.Text.Json;
using MailProxy.Directory.Tests.Providers.Ldap;
using MailProxy.Testing;
using MailProxy.Testing.OAuth;
using Microsoft.Data.Sqlite;

namespace MailProxy.EndToEnd.Tests.Safety;

/// <summary>The section <c>Directory</c> of a plan, and the files and services that it names.</summary>
internal sealed class SiteDirectory(Plan plan, Site site, TestIssuer issuer) : IAsyncDisposable
{
    public const string StaticPassword = "the password of the provider static";

    private const string Base = "dc=example";

    private readonly List<IAsyncDisposable> _servers = [];
    private readonly List<Action> _writers = [];

    private People People => site.People;

    public Dictionary<string, object?> Settings()
    {
        var links = plan.Providers.Select(LinkOf).ToList();
        var section = links.Count == 1 ? links[0] : new() { ["Provider"] = "chain", ["Chain"] = links };
        section["Cache"] = new { Positive = plan.CacheTime, Entries = 1000 };
        section["Challenge"] = new { KeyFile = site.Write("challenge.key", People.Secret("the key of the salts")) };

        // Without delays, each attempt reaches the provider.
        section["Guard"] = new { Free = 1000, FreeWhereKnown = 1000, Entries = 1000 };
        WriteUsers();
        return section;
    }

    /// <summary>Gives each provider the current passwords.</summary>
    public void WriteUsers() => _writers.ForEach(write => write());

    public async ValueTask DisposeAsync()
    {
        foreach (var server in _servers)
        {
            await server.DisposeAsync();
        }
    }

    private static string? HomeOf(ProviderPlan provider, string user) =>
        provider.HasHomes ? $"store-{People.StoreOf(user)}" : null;

    private static string[] MayActAs(string user) => user == People.Admin ? [People.Carol] : [];

    private Dictionary<string, object?> LinkOf(ProviderPlan provider)
    {
        var (section, settings) = provider.Kind switch
        {
            "file" => ("File", FileSettings(provider)),
            "sqlite" => ("Sql", SqlSettings(provider)),
            "ldap" => ("Ldap", LdapSettings(provider)),
            "http" => ("HttpAuth", HttpSettings(provider)),
            "oauth" => ("OAuth", OAuthSettings(provider)),
            "static" => ("Static", new { Password = $"{{PLAIN}}{People.Secret(StaticPassword)}", provider.Domains }),
            _ => ("Store", new { provider.Domains, provider.DefaultDomain, provider.ShortNames }),
        };
        var link = new Dictionary<string, object?> { ["Provider"] = provider.Kind, [section] = settings };
        if (plan.Providers.Length > 1)
        {
            link["Name"] = provider.Name;
            link["Domains"] = provider.ChainDomain.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        }

        return link;
    }

    private object FileSettings(ProviderPlan provider)
    {
        var aliases = provider.CatchAll is null
            ? [] : new Dictionary<string, string[]> { [$"@{People.OrgDomain}"] = [provider.CatchAll] };

        // This query is lazy, so each writing has the current passwords.
        var users = provider.Users.Select(user => new
        {
            name = user,
            password = $"{{PLAIN}}{People.PasswordOf(user)}",
            home = HomeOf(provider, user),
            aliases = new[] { People.AliasOf(user) },
            mayActAs = MayActAs(user),
        });
        var content = new { domains = provider.Domains, users, aliases };
        _writers.Add(() => site.Write($"{provider.Name}.json", JsonSerializer.Serialize(content, Site.Json)));
        return new { Path = $"{provider.Name}.json", provider.DefaultDomain };
    }

    private object SqlSettings(ProviderPlan provider)
    {
        _writers.Add(() =>
        {
            using var database =
                new SqliteConnection($"Data Source={site.Input($"{provider.Name}.db")};Pooling=false");
            database.Open();
            void Run(string statement, params string?[] values)
            {
                using var command = new SqliteCommand(statement, database);
                command.Parameters.AddRange(
                    values.Select((value, index) => new SqliteParameter($"@{index}", value ?? (object)DBNull.Value)));
                command.ExecuteNonQuery();
            }

            Run($"PRAGMA synchronous = OFF; {ShippedFile.Read("config", "sql", "sqlite.sql")}");
            Array.ForEach(provider.Domains, domain => Run("REPLACE INTO domains VALUES (@0)", domain));
            Run("REPLACE INTO aliases SELECT @0, @1 WHERE @1 IS NOT NULL", $"@{People.OrgDomain}", provider.CatchAll);
            foreach (var user in provider.Users.Concat(provider.FirstUsers))
            {
                Run(
                    "REPLACE INTO users (name, password, home, may_act_as) VALUES (@0, @1, @2, @3)", user,
                    $"{{PLAIN}}{People.PasswordOf(user)}", HomeOf(provider, user), MayActAs(user).FirstOrDefault());
                Run("REPLACE INTO aliases VALUES (@0, @1)", People.AliasOf(user), user);
            }
        });
        return new { Path = $"{provider.Name}.db", provider.DefaultDomain };
    }

    private object LdapSettings(ProviderPlan provider)
    {
        var server = new LdapDouble();
        server.Bind = (dn, password) => new(password == People.PasswordOf(dn[3..].Split(',')[0]) ? 0 : 49);
        _servers.Add(server);
        if (provider.CatchAll is { } user)
        {
            server.Add($"cn=all,{Base}", ("mail", [$"@{People.OrgDomain}"]), ("member", [user]));
        }

        _writers.Add(() => Array.ForEach([.. provider.Users, .. provider.FirstUsers], user => server.Add(
            $"cn={user},{Base}", ("uid", [user]), ("mail", [user, People.AliasOf(user)]),
            ("userPassword", [People.PasswordOf(user)]),
            ("home", [$"store-{People.StoreOf(user)}"]), ("mayActAs", MayActAs(user)))));
        return new
        {
            Servers = new[] { server.Url },
            Base,
            Mode = provider.LdapMode,
            provider.Domains,
            provider.DefaultDomain,
            Name = "uid",
            Member = "member",
            MayActAs = "mayActAs",
            Home = provider.HasHomes ? "home" : "",
        };
    }

    private object OAuthSettings(ProviderPlan provider) => new
    {
        Issuer = issuer.Url,
        Audiences = provider.HasAudiences ? new[] { "mail" } : null,
        Scopes = provider.HasScopes ? new[] { "imap" } : null,
        Users = provider.UsersProvider is { } index ? plan.Providers[index].Name : null,
        Domains = provider.UsersProvider is null ? provider.Domains : null,
        Introspection = !provider.Introspects ? null : new
        {
            Urls = new[] { $"{issuer.Url}/introspect" },
            TestIssuer.ClientId,
            ClientSecretFile = site.Write("client.secret", People.Keep(TestIssuer.ClientSecret, "the client secret")),
        },
    };

    private object HttpSettings(ProviderPlan provider)
    {
        var service = new AuthHttpService(request => AuthHttpService.Answer([.. AnswerOf(provider, request)]));
        _servers.Add(service);
        return new
        {
            Urls = new[] { service.Url },
            Headers = new[] { $"X-Auth-Key: {People.Secret("the key of the auth_http service")}" },
            ChecksPasswords = provider.SaysItChecks,
            provider.Domains,
            provider.LookUp,
        };
    }

    // The service reads names as the stores do. It knows aliases only if it can tell the proxy the user's name.
    private List<string> AnswerOf(ProviderPlan provider, AuthHttpRequest request)
    {
        var (method, password) = (request["Auth-Method"], request["Auth-Pass"]);
        var name = (method == "none" ? request["Auth-SMTP-To"]!.Split('<', '>')[1] : request["Auth-User"]!)
            .ToLowerInvariant();
        name = name.Contains('@') ? name : $"{name}@{People.OrgDomain}";
        var user =
            Array.Find(provider.Users, user => name == user || (provider.HasAuthUser && name == People.AliasOf(user)));
        var isRight = user is not null && method switch
        {
            "plain" => password == People.PasswordOf(user),
            "cram-md5" => password == MailClient.CramDigest(People.PasswordOf(user), request["Auth-Salt"]!),
            _ => method is "none" or "external",
        };
        if (user is null || (provider.ChecksPasswords && !isRight))
        {
            return ["Auth-Status: Invalid login or password"];
        }

        var index = provider.AuthServer == "unlisted" ? 2 : People.StoreOf(user);
        var service = method == "none"
            ? plan.DeliveryPort : request["Auth-Protocol"]!.Replace("smtp", "submission", StringComparison.Ordinal);
        List<string> headers = ["Auth-Status: OK"];
        headers.AddRange(provider.HasAuthUser ? [$"Auth-User: {user}"] : []);
        headers.AddRange(provider.AuthPass == "store's" ? [$"Auth-Pass: {People.StorePasswordOf(user)}"] : []);
        headers.AddRange(provider.AuthPass == "client's" && method == "plain" ? [$"Auth-Pass: {password}"] : []);
        headers.AddRange(provider.AuthServer switch
        {
            "none" => [],
            not "id" when site.Stores[index].Ports.TryGetValue(service, out var port) =>
                ["Auth-Server: 127.0.0.1", $"Auth-Port: {port}"],
            _ => [$"Auth-Server: store-{index}"],
        });
        return headers;
    }
}
