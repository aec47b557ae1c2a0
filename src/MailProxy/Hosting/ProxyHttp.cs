using MailProxy.Http;
using MailProxy.Http.Health;

namespace MailProxy.Hosting;

/// <summary>Builds a proxy's listeners for users' HTTP and for health checks.</summary>
internal static class ProxyHttp
{
    public static HttpTier Create(ProxyCore core, ProxyState state)
    {
        var reload = state.Reload;
        var stores = new StoreHttpClientSettings(
            address => core.Certificates.Stores.Identity.SettingsFor(StoreAt(core, address), address.Host),
            (store, user) => StoreTokenFile.Source(reload.Running.Stores, core.Tokens)(store, user))
        {
            Hold = () => reload.Running.Limits.Hold,
            Patience = () => reload.Running.Limits.StoreLogin,
            Trust = () => core.Certificates.Stores.Identity.Version,
            Claims = core.Proxy.Claims,
            Sources = host => reload.Running.Stores.SourcesAt(host, core.Routing.Router),
        };
        var users = new UserTrafficParts(core.Logins, core.Routing.Router, stores)
        {
            TlsFor = core.Certificates.Server is { } server ? server.Tls.OptionsFor : null,
            Blocked = core.Blocked,
            Health = core.Proxy.Health,
            Mail = OfferedServices.Of(core.Config.Listeners),
            SignOuts = core.Shared?.SignOuts,
            Ended = core.Traffic is not null ? end => HttpOutcomes.Tell(core.Proxy.Attempts, end) : null,
            Transport = core.HttpTransport,
        };
        return new HttpTier(core.Config.Http, users, state.Checks, () => new(AgentStateOf(state)), core.Loggers, core.Time);
    }

    private static string StoreAt(ProxyCore core, DnsEndPoint address)
    {
        bool IsThere(StoreCandidate server) => server.Address.Equals(address.Host.Trim('[', ']'), StringComparison.OrdinalIgnoreCase)
            && server.Ports.GetValueOrDefault(StoreService.Http) == address.Port;
        return core.Routing.Router.Stores.FirstOrDefault(store => store.Servers.Any(IsThere))?.Id ?? "";
    }

    private static AgentState AgentStateOf(ProxyState state) => state switch
    {
        { IsDraining: true } => AgentState.Drain,
        { IsReady: true } => AgentState.Ready,
        _ => AgentState.Down,
    };
}
