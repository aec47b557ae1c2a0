namespace MailProxy.Routing.Catalog;

/// <summary>The relays for outgoing mail, treated as one store with several addresses.</summary>
public interface IRelayPool
{
    /// <summary>
    /// The relays as one store, or null if no relay is known. Its <see cref="StoreNode.Health"/> stays the same object even when the list of relays changes.
    /// </summary>
    StoreNode? Node { get; }

    /// <summary>A problem with the relays, to report to operators. Null if there is no problem.</summary>
    string? Notice { get; }
}
