using MailProxy.Routing.Consul.Registration;
using MailProxy.Store.Engine.Identity;

namespace MailProxy.Store.Hosting.Commands;

/// <summary><c>mailproxy store adopt</c>: says that a stopped store is meant to serve from its present data folder. See docs/store-repair.md.</summary>
internal static class StoreAdoptCommand
{
    public static Command Create() => StoreDataCommand.With(
        new Command("adopt", "Let this stopped store serve from its data folder, although Consul knows it with another one."),
        async (_, config, _, logger, stop) =>
        {
            StoreDataCommand.RequireOwner(config.Store);
            var (name, data) = (config.Node.Name, config.Store.Data);
            var record = await TryReadAsync(config, stop);
            if (record is { Id: null })
            {
                return $"Consul knows no data folder of {name}, so the store can start. Nothing was changed.";
            }

            return await FolderIdentity.AdoptAsync(config.Store, name, record?.Id, logger, stop)
                ? $"{name} serves from {data} when you start it. Its users see only the mail that is there."
                : $"{data} is the folder of {name} already. Nothing was changed.";
        });

    /// <summary>Returns null if Consul does not tell.</summary>
    public static async Task<IdentityRecord?> TryReadAsync(StoreConfig config, CancellationToken stop)
    {
        try
        {
            using var key = new IdentityKey(config.Consul, config.Node.Name, TimeProvider.System);
            return await key.ReadAsync(stop);
        }
        catch (ConsulException)
        {
            return null;
        }
    }
}
