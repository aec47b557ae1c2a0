using MailProxy.Proxy.Login.Route;

namespace MailProxy.Proxy.Accounts;

/// <summary>
/// Keeps a proxy from routing by a cached home when a pin has gone. The pin may have been removed by hand, or while this proxy was cut off from Consul.
/// </summary>
public static class StaleHomes
{
    /// <summary>Forgets the cached answers that would lead to another store than the pin did.</summary>
    /// <param name="pins">The store of each pin that goes, by user.</param>
    public static void Forget(IReadOnlyDictionary<string, string> pins, RoutingService routing, IDirectoryProvider directory, StoreLegOptions stores)
    {
        ArgumentNullException.ThrowIfNull(directory);
        directory.ForgetWhere(user => pins.TryGetValue(user.Name, out var store)
            && routing.Pins.StoreWithoutPin(user.Name, RouteInspection.HomeOf(routing.Router, stores, user)) != store);
    }
}
