using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

/// <summary><c>mailproxy stores</c> for stores that are listed in the configuration instead of Consul.</summary>
public sealed class StaticStoresTests
{
    [Fact]
    public async Task Stores_of_the_configuration_are_listed_and_cannot_be_set_offline()
    {
        using var folder = new TempDirectory();
        var configuration = await SmallProxy.ConfigureAsync(folder, "auto", storePort: 143);
        await using var list = MailProxyProcess.Start("stores", "--config", configuration);
        Assert.True(await list.ExitAsync() == 0, list.Output);
        Assert.Matches(@"(?m)^store-1 +127\.0\.0\.1 +imap:143 ", list.Output);
        await using var offline = MailProxyProcess.Start("stores", "offline", "store-1", "--config", configuration);
        Assert.Equal(1, await offline.ExitAsync());
        Assert.Contains("Routing:Mode is static", offline.Output, StringComparison.Ordinal);
    }
}
