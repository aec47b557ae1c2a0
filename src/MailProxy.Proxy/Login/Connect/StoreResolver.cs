using MailProxy.Transport.Memory;

namespace MailProxy.Proxy.Login.Connect;

internal static class StoreResolver
{
    /// <summary>Returns at least one endpoint. Completes synchronously if the store's address is an IP address.</summary>
    /// <exception cref="System.Net.Sockets.SocketException">The name cannot be resolved.</exception>
    public static ValueTask<IReadOnlyList<EndPoint>> ResolveAsync(EndpointHealth endpoint, CancellationToken cancellationToken)
    {
        if (endpoint.Literal is { } literal)
        {
            return new(literal);
        }

        return endpoint.Address.StartsWith("memory:", StringComparison.Ordinal)
            ? new([new MemoryEndPoint($"{endpoint.Address["memory:".Length..]}:{endpoint.Port}")])
            : AskAsync(endpoint, cancellationToken);
    }

    /// <summary>True if the connection leads to an address that the store's name no longer has.</summary>
    public static bool IsOutdated(StoreConnection connection) =>
        connection.Endpoint.Literal is null && connection.Connection.RemoteEndPoint is IPEndPoint peer
        && HostResolver.Shared.HasLost(connection.Endpoint.Address, peer.Address);

    private static async ValueTask<IReadOnlyList<EndPoint>> AskAsync(EndpointHealth endpoint, CancellationToken cancellationToken) =>
        [.. (await HostResolver.Shared.ResolveAsync(endpoint.Address, cancellationToken)).Select(address => new IPEndPoint(address, endpoint.Port))];
}
