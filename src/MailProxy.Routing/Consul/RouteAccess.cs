namespace MailProxy.Routing.Consul;

/// <summary>Finds out whether a token may read the routes. A list of keys does not tell, because Consul leaves out what the token may not read.</summary>
public static class RouteAccess
{
    /// <exception cref="ConsulException">Consul did not answer, or refused the request.</exception>
    public static async Task RequireAsync(ConsulOptions options, TimeProvider time, CancellationToken stop)
    {
        const string AnyName = "any";
        using var client = ConsulClients.Create(options, time);
        var keys = new ConsulKeys(options.Prefix);
        foreach (var key in new[] { keys.Pin(AnyName), keys.Domains + AnyName, keys.StoreState(AnyName), keys.Slots })
        {
            await client.Kv.GetAsync(key, default, stop);
        }
    }
}
