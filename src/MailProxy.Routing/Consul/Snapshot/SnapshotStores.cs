namespace MailProxy.Routing.Consul.Snapshot;

/// <summary>Reads the last known stores from disk, to check a configuration without Consul.</summary>
public static class SnapshotStores
{
    /// <summary>
    /// Returns the ids of the stores and the time when Consul confirmed them. Returns null if no stores were saved, or if the saved data belongs to another
    /// cluster.
    /// </summary>
    public static (IReadOnlyCollection<string> Ids, DateTimeOffset At)? Read(RoutingSnapshotOptions keep, ConsulOptions consul)
    {
        ArgumentNullException.ThrowIfNull(keep);
        ArgumentNullException.ThrowIfNull(consul);
        return keep.File.Length > 0 && new RoutingSnapshotFile(keep.File).TryRead(out var saved, out _) && saved.Stores.Count > 0
            && saved.Prefix == consul.Prefix && saved.StoreService == consul.StoreServiceName && saved.Datacenter == consul.Datacenter
            ? ([.. saved.Stores.Select(store => store.Service.Id)], saved.ConfirmedAt)
            : null;
    }
}
