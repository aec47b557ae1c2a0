using MailProxy.Moves.Stores;
using MailProxy.Routing.Consul.Setup;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Archive;
using MailProxy.Store.Http;
using MailProxy.Store.Pairs;

namespace MailProxy.Setup.Connections;

/// <summary><c>mailproxy check --connect</c> for a reference store's configuration.</summary>
internal sealed class StoreConnections(StoreConfig config, TrialReport report)
{
    public async Task TryAsync()
    {
        var rules = ConsulPolicy.OfStore(config.Consul).Rules.ToList();
        if (config.Pair.Role != PairRole.None)
        {
            rules.Add(ConsulPolicy.ForPair(config.Consul, config.Node.Name));
        }

        if (await ConsulTrial.ReachesAsync(config.Consul, report)
            && await ConsulTrial.TryRightsAsync(config.Consul, "Consul:TokenFile", rules, report))
        {
            await TryOtherStoresAsync();
        }
        else
        {
            report.Skip("other stores", "Consul must work first.");
        }

        var store = config.Store;
        if (store.Engine == EngineKind.Database)
        {
            await report.TryAsync(
                "a login at PostgreSQL", "Start it, or correct Store:Database.", limit => StorageTrials.TryDatabaseAsync(store, limit));
        }

        if (store.Archive.Target == ArchiveTarget.S3)
        {
            await report.TryAsync(
                $"a listing of the bucket {store.Archive.Bucket}", "Make the bucket, or correct Store:Archive.",
                limit => StorageTrials.TryBucketAsync(store, limit));
        }

        if (store.Sieve.RelayHost.Length > 0)
        {
            await report.TryPortAsync("Store:Sieve:RelayHost", store.Sieve.RelayHost, store.Sieve.RelayPort);
        }
    }

    private async Task TryOtherStoresAsync()
    {
        using var admin = new ClusterAdmin(config.Consul, TimeProvider.System);
        using var http = StoreClients.MoveClient(config);
        var others = (await admin.StoresAsync(report.Stop))
            .Where(store => store.Id != config.Node.Name && store.Operator != StoreState.Offline)
            .Select(store => store.Node).OfType<StoreNode>().Where(store => StoreKinds.Of(store) == Moves.Stores.StoreKind.Reference);
        foreach (var store in others)
        {
            await report.TryAsync(
                $"store {store.Id}: it lets this store fetch mail",
                "Start it, name its CA in Moves:Authorities here, and name Moves:ClientCertificate in its Access:TrustedStores.",
                async limit => await MovedUsers.TryReadAsync(http, StoreApiClients.BaseOf(store), limit) is null
                    ? "it does not answer, or refuses" : null);
        }
    }
}
