using MailProxy.Routing;
using MailProxy.Routing.Catalog;
using MailProxy.Routing.Consul.Membership;
using MailProxy.Routing.Rules;
using MailProxy.Store.Http;
using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.Store.Hosting.Commands;

/// <summary>Asks Consul and the other stores for <see cref="Whereabouts"/>. A restore must work without them, so what fails is only a warning.</summary>
internal static class WhereaboutsReader
{
    private const string Advice = "Users who have moved away since the backup may be served here. Run mailproxy locate --all when the store serves.";

    private static readonly TimeSpan RoutesPatience = TimeSpan.FromSeconds(30);

    /// <summary>Returns null if Consul does not answer.</summary>
    public static async Task<Whereabouts?> ReadAsync(StoreConfig config, ILogger logger, CancellationToken stop)
    {
        List<StoreNode> nodes;
        try
        {
            using var admin = new ClusterAdmin(config.Consul, TimeProvider.System);
            nodes = [.. (await admin.StoresAsync(stop)).Select(store => store.Node).OfType<StoreNode>().Where(node => node.Id != config.Node.Name)];
        }
        catch (ConsulException error)
        {
            Warn(logger, "Consul was not asked for the routes", error.Message);
            return null;
        }

        var router = await ReadRoutesAsync(config.Consul, logger, stop);
        using var http = nodes.Exists(HasApi) ? TryCreateClient(config, logger) : null;
        var stores = await Task.WhenAll(nodes.Select(node => AskAsync(node, http, logger, stop)));
        return new(config.Node.Name, RouteOf, stores);

        RuleLook? RouteOf(string user) => router?.Explain(user, directoryHome: null).FirstOrDefault(look => look.Decides);
    }

    private static bool HasApi(StoreNode node) => node.Ports.ContainsKey(StoreService.Http);

    // The router keeps its last routes when the watches have ended.
    private static async Task<IRouter?> ReadRoutesAsync(ConsulOptions consul, ILogger logger, CancellationToken stop)
    {
        try
        {
            await RouteAccess.RequireAsync(consul, TimeProvider.System, stop);
            await using var routing = new RoutingService(consul, NullLoggerFactory.Instance, TimeProvider.System);
            routing.Start();
            await routing.ReadyAsync(stop).WaitAsync(RoutesPatience, stop);
            return routing.Router;
        }
        catch (Exception error) when (error is ConsulException or TimeoutException)
        {
            Warn(logger, "The routes were not read from Consul", error.Message);
            return null;
        }
    }

    private static HttpClient? TryCreateClient(StoreConfig config, ILogger logger)
    {
        try
        {
            return StoreClients.MoveClient(config);
        }
        catch (CertificateFileException error)
        {
            Warn(logger, "The other stores were not asked", error.Message);
            return null;
        }
    }

    private static async Task<OtherStore> AskAsync(StoreNode node, HttpClient? http, ILogger logger, CancellationToken stop)
    {
        var store = new OtherStore(FenceTarget.Of(node), node.State != StoreState.Offline, null);
        if (http is null || !HasApi(node))
        {
            return store;
        }

        var scheme = node.Tls == StoreTlsMode.None ? Uri.UriSchemeHttp : Uri.UriSchemeHttps;
        var moved = await MovedUsers.TryReadAsync(http, new UriBuilder(scheme, node.Address, node.Ports[StoreService.Http]).Uri, stop);
        if (moved is null)
        {
            Warn(logger, $"{node.Id} does not say who has moved there", "it is down, older, or does not have this store in Access:TrustedStores");
        }

        return store with { Moved = moved };
    }

    private static void Warn(ILogger logger, string what, string why) => logger.LogWarning("{What}: {Why}. {Advice}", what, why.TrimEnd('.'), Advice);
}
