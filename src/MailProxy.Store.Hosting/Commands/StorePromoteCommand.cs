using MailProxy.Store.Engine.Identity;

namespace MailProxy.Store.Hosting.Commands;

/// <summary><c>mailproxy store promote</c>: makes a store's standby node take over, even if it may be missing mail. See docs/store-standby.md.</summary>
internal static class StorePromoteCommand
{
    public static Command Create()
    {
        var accept = new Option<bool>("--accept-loss") { Description = "Mail that only the other node has is not served.", Required = true };
        return StoreDataCommand.With(
            new Command("promote", "Let this stopped node serve at its next start. Only if the pair cannot decide by itself.") { accept },
            async (parsed, config, _, logger, stop) =>
            {
                if (config.Pair.Role == PairRole.None || !parsed.GetValue(accept))
                {
                    throw new StoreUnusableException("Only a node with Pair:Role can be promoted, and only with --accept-loss.");
                }

                StoreDataCommand.RequireOwner(config.Store);
                using var book = new ConsulPairBook(config);
                await PairedStoreHost.Waiting(config, null, book, logger).PromoteAsync(stop);
                if (await StoreAdoptCommand.TryReadAsync(config, stop) is { Id: { } recorded })
                {
                    await FolderIdentity.AdoptAsync(config.Store, config.Node.Name, recorded, logger, stop);
                }

                return $"This node serves {config.Node.Name} when you start it. If the other node comes back, it sets aside the mail that only it has.";
            });
    }
}
