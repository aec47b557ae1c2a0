using MailProxy.Moves.Stores;
using MailProxy.Routing.Consul.Client.Model;
using MailProxy.Routing.Consul.Setup;

namespace MailProxy.Setup.Registering;

/// <summary>Keeps a registration from sending users to a server that does not have their mail.</summary>
internal static class RegistrationRules
{
    /// <summary>Returns the registration that the new one would take the place of, or null.</summary>
    public static ServiceHealth? EarlierOf(NewServer server, IEnumerable<ServiceHealth> registered)
    {
        var own = registered.Where(other => other.Service.Id == server.Id).ToList();
        var node = server.ToRegistration().Node.Node;
        return own.Find(other => other.Node.Node.Equals(node, StringComparison.OrdinalIgnoreCase))
            ?? own.Find(other => server.Node is null && HasAddress(other, server.Address));
    }

    /// <summary>Returns why the server must not be registered, or null.</summary>
    public static string? Refusal(NewServer server, IReadOnlyList<ServiceHealth> registered, ServiceHealth? earlier, bool mayReplace)
    {
        var store = server.ToStore();
        foreach (var other in registered)
        {
            var known = StoreCatalog.NodeOf(other, new HashSet<string>());
            if (known?.Id == server.Id && StoreKinds.Of(known) == Moves.Stores.StoreKind.Reference)
            {
                return $"{server.Id} is a reference store, which has registered itself. It needs no command.";
            }

            if (known is null || ReferenceEquals(other, earlier))
            {
                continue;
            }

            if (HasAddress(other, server.Address) && known.Ports.Values.Intersect(store.Ports.Values).Any())
            {
                return $"{server.Address} is registered already, for the store {known.Id}. A server must have only one name.";
            }

            if (known.Id == server.Id && earlier is null && JoinRefusal(server, store, known, other.Node.Node) is { } refusal)
            {
                return refusal;
            }
        }

        if (earlier is not null && !mayReplace && NewServer.WordsOf(earlier) != NewServer.WordsOf(server.ToRegistration()))
        {
            return $"This server is registered in another way. To change that, add --replace.\n  now: {NewServer.WordsOf(earlier)}\n"
                + $"  new: {NewServer.WordsOf(server.ToRegistration())}";
        }

        return null;
    }

    private static string? JoinRefusal(NewServer server, StoreNode store, StoreNode known, string knownNode)
    {
        if (!server.Meta.ContainsKey("spread"))
        {
            return $"{server.Id} has a server already, {known.Address}. A second one gets some of its users, who find no mail there "
                + "unless both have the same mailboxes. If they have, add spread=one (docs/shared-storage.md). Otherwise choose another id. "
                + $"If it is the same server at a new address, add: --replace --server {MoveApi.ShellWord.Of(knownNode)}";
        }

        var isAlike = known.Tls == store.Tls && known.Login == store.Login && known.ProxyHeader == store.ProxyHeader;
        return isAlike ? null : $"All servers of a store need the same tls, login and proxy, but those of {known.Address} differ.";
    }

    private static bool HasAddress(ServiceHealth server, string address) =>
        StoreCatalog.AddressOf(server).Equals(address, StringComparison.OrdinalIgnoreCase);
}
