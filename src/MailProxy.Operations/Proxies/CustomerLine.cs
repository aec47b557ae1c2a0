using MailProxy.Certificates;

namespace MailProxy.Operations.Proxies;

/// <summary>One customer's host name, as all proxies see it.</summary>
/// <param name="State">
/// <c>valid</c>; <c>waiting</c> for its order; <c>elsewhere</c> if it does not lead to this cluster; <c>failed</c> if the CA gave no certificate;
/// <c>unlisted</c> if the proxy that orders does not list it.
/// </param>
/// <param name="ValidUntil">Null if no proxy has a valid certificate for it.</param>
public sealed record CustomerLine(string Name, string State, DateTimeOffset? ValidUntil, string? Problem)
{
    internal static List<CustomerLine> Of(IReadOnlyList<AdminCertificates> proxies)
    {
        var nodes = proxies.Where(proxy => proxy.Customers is not null).ToList();
        var orderer = nodes.Find(proxy => proxy.Customers!.IsOrderer)?.Node;
        var byName = nodes.SelectMany(proxy => proxy.Customers!.Names, (proxy, name) => (proxy.Node, Seen: name)).GroupBy(one => one.Seen.Name);
        return [.. byName.OrderBy(same => same.Key, StringComparer.Ordinal).Select(same =>
        {
            var until = same.Max(one => one.Seen.ValidUntil);
            var lacking = nodes.Select(proxy => proxy.Node).Except(same.Where(one => one.Seen.ValidUntil is not null).Select(one => one.Node)).ToList();
            var seen = same.OrderByDescending(one => one.Node == orderer).ThenByDescending(one => one.Seen.IsListed).First();
            var (state, problem) = Judge(seen.Seen, until is not null, orderer, seen.Node == orderer && seen.Seen.IsListed);
            var missing = until is not null && lacking.Count > 0 ? $"not yet served by {string.Join(", ", lacking)}" : null;
            return new CustomerLine(same.Key, state, until, problem ?? missing);
        })];
    }

    private static (string State, string? Problem) Judge(AdminCustomerName seen, bool isValid, string? orderer, bool isListedByOrderer)
    {
        if (orderer is not null && !isListedByOrderer)
        {
            return ("unlisted", $"{orderer} orders the certificates, and does not list this name");
        }

        if (isValid)
        {
            return ("valid", (seen.Elsewhere ?? seen.Failure) is { } problem ? $"no new certificate: {problem}" : null);
        }

        return seen switch
        {
            { Elsewhere: { } cause } => ("elsewhere", cause),
            { Failure: { } failure } => ("failed", failure),
            _ => ("waiting", null),
        };
    }
}
