using System.Net;

namespace MailProxy.Routing.Catalog;

/// <summary>What a node's own settings say about a store. Each reference store can write all registrations, so these must agree.</summary>
/// <param name="Addresses">Empty for any address.</param>
/// <param name="Login">Null for any method, also without TLS.</param>
public sealed record FixedStore(string Id, IReadOnlyList<string> Addresses, string? Login)
{
    /// <summary>Says why a server must not be used, or returns null.</summary>
    /// <param name="login">Null if the registration names no method.</param>
    public string? ProblemOf(string address, StoreTlsMode tls, string? login)
    {
        if (Addresses.Count > 0 && !Addresses.Any(allowed => IsSame(allowed, address)))
        {
            return $"Stores:Access allows only {string.Join(", ", Addresses)} for {Id}, not {PrintableText.Of(address)}";
        }

        if (Login is not null && login is not null && login != Login)
        {
            return $"Stores:Access allows only login={Login} for {Id}, not login={login}";
        }

        return Login is not null && tls == StoreTlsMode.None ? $"Stores:Access does not allow tls=none for {Id}" : null;
    }

    private static bool IsSame(string one, string other) => IPAddress.TryParse(one, out var first) && IPAddress.TryParse(other, out var second)
        ? first.Equals(second)
        : one.Equals(other, StringComparison.OrdinalIgnoreCase);
}
