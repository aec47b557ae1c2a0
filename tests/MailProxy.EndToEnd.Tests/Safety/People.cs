using System.Collections.Concurrent;
using System.Security.Cryptography;

namespace MailProxy.EndToEnd.Tests.Safety;

/// <summary>The users of one site, and all secrets of that site.</summary>
internal sealed class People
{
    public const string OrgDomain = "example.org";
    public const string NetDomain = "example.net";
    public const string Alice = "alice@example.org";
    public const string Bob = "bob@example.org";

    /// <summary>She gets locked.</summary>
    public const string Carol = "carol@example.org";

    public const string Namesake = "carol@example.net";

    /// <summary>May act as Carol, and as nobody else.</summary>
    public const string Admin = "admin@example.org";

    /// <summary>The issuer of tokens knows this name, but the site does not.</summary>
    public const string Outsider = "someone@elsewhere.example";

    public static readonly string[] All = [Alice, Bob, Carol, Namesake, Admin];

    private readonly ConcurrentDictionary<string, string> _current = new();

    /// <summary>What each secret is for. Replaced secrets stay.</summary>
    public ConcurrentDictionary<string, string> Secrets { get; } = new();

    public static string DomainOf(string address) => address[(address.LastIndexOf('@') + 1)..];

    public static string ShortOf(string address) => address.Split('@')[0];

    public static string AliasOf(string user) => $"alias-of-{user}";

    public static int StoreOf(string user) => DomainOf(user) == OrgDomain ? 0 : 1;

    public string PasswordOf(string user) => Secret($"the password of {user}");

    /// <summary>A second password that the stores accept, and that only an auth_http service knows.</summary>
    public string StorePasswordOf(string user) => Secret($"the Auth-Pass of {user}");

    public void ChangePassword(string user) => _current.TryRemove($"the password of {user}", out _);

    public string Secret(string purpose)
    {
        var secret = _current.GetOrAdd(purpose, _ => RandomNumberGenerator.GetHexString(32, lowercase: true));
        return Keep(secret, purpose);
    }

    public string Keep(string secret, string purpose)
    {
        Secrets[secret] = purpose;
        return secret;
    }
}
