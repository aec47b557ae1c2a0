namespace MailProxy.Moves.Stores;

/// <summary>Tells by a store's registration how its mail is moved.</summary>
internal static class StoreKinds
{
    public static StoreKind Of(StoreNode store) => store.Servers.Any(server => server.Upkeep.Doveadm is not null) ? StoreKind.Dovecot
        : store.Ports.ContainsKey(StoreService.Http) && !store.Servers.Any(server => server.Upkeep.IsImapOnly) ? StoreKind.Reference
        : StoreKind.Imap;

    /// <summary>False for a store that only takes mail, such as a cloud's. No command can ask it for mailboxes.</summary>
    public static bool HasMailboxes(StoreNode store) =>
        Of(store) != StoreKind.Imap || store.Ports.ContainsKey(StoreService.Imap) || store.Ports.ContainsKey(StoreService.Imaps);

    public static bool HasStandby(StoreNode store) => store.Spread == Routing.Failover.Places.ServerSpread.Standby;

    /// <summary>True if another Dovecot reads this store by doveadm's own protocol, and not by IMAP.</summary>
    public static bool HasDsync(StoreNode store) => store.Candidates[0].Upkeep.Dsync is not null;

    public static bool MayHavePublicFolders(StoreNode store) => Of(store) != StoreKind.Reference && HasMailboxes(store);

    /// <exception cref="MoveException">Only a copy command can bring mail to this store.</exception>
    public static StoreKind OfTarget(StoreNode store) => Of(store) is var kind and not StoreKind.Imap ? kind : throw new MoveException(
        $"{store.Id} registers no http port, so it has no move API. For a Dovecot, register doveadm's port (docs/dovecot.md). For other stores give --via COMMAND.");
}

internal enum StoreKind
{
    Reference,
    Dovecot, // With doveadm's HTTP API.
    Imap, // Any other server. Users can only move away from it.
}
