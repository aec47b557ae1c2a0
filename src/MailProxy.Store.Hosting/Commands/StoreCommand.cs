using MailProxy.Nodes.Commands;

namespace MailProxy.Store.Hosting.Commands;

/// <summary><c>mailproxy store</c>, with its subcommands.</summary>
internal static class StoreCommand
{
    public static Command Create() => NodeCommand.Create<StoreConfig>(
        "store", "Run one reference store node, or work on its mail.", PairedStoreHost.StartAsync,
        StoreBackupCommand.Create(), StoreRestoreCommand.Create(), StoreAdoptCommand.Create(), StoreArchiveCommand.Create(), StoreConvertCommand.Create(),
        StoreImportCommand.Create(), StorePromoteCommand.Create(), StoreRepairCommand.CreateVerify(), StoreRepairCommand.CreateRepair());
}
