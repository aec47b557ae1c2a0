using MailProxy.Routing.Consul.Membership;
using Xunit;

namespace MailProxy.Routing.Tests;

internal static class Forgetting
{
    /// <summary>Deletes a proxy's lasting keys, without the checks of the command.</summary>
    public static Task ForgetAsync(this ProxyRoster roster, string node, CancellationToken stop) =>
        Testing.Eventually.TrueAsync(
            async () => await roster.TryForgetAsync(Assert.Single(await roster.KnownAsync(stop), proxy => proxy.Node == node), stop));
}
