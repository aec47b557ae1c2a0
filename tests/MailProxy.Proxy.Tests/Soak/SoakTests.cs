using System.Globalization;
using MailProxy.Proxy.Tests.Rig;
using MailProxy.Testing;
using MailProxy.Transport.Linux;
using Xunit;

namespace MailProxy.Proxy.Tests.Soak;

/// <summary>
/// Sessions through a real proxy on real sockets, with clients and stores that close at any moment. When all have disconnected, no resource may be left over.
/// MAILPROXY_SOAK_SECONDS sets the duration (docs/performance.md).
/// </summary>
[Collection(nameof(SoakCollection))]
[Trait(Tier.Name, Tier.Alone)]
public sealed class SoakTests(ITestOutputHelper output)
{
    private const int DefaultSeconds = 5;

    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(
        int.TryParse(Environment.GetEnvironmentVariable("MAILPROXY_SOAK_SECONDS"), NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
            ? seconds : DefaultSeconds);

    // Longer than the longest timeout of a session, so that the last sessions can end.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [Theory]
    [InlineData(RigTransport.Linux)]
    [InlineData(RigTransport.Epoll)]
    [InlineData(RigTransport.Portable)]
    public async Task Nothing_is_left_of_sessions_that_broke_off(RigTransport on)
    {
        var seed = Environment.TickCount;
        output.WriteLine($"seed {seed}, {Duration.TotalSeconds} s");
        await using (var rehearsal = await SoakProxy.StartAsync(on))
        {
            // Run once before counting the descriptors. The runtime opens some at first use and never closes them, e.g. the one for its own epoll.
            await rehearsal.RunAsync(TimeSpan.FromMilliseconds(1), seed, new SoakTally());
        }

        var before = OpenDescriptors.Count();
        var tally = new SoakTally();
        await using (var proxy = await SoakProxy.StartAsync(on))
        {
            await proxy.RunAsync(Duration, seed, tally);
            output.WriteLine(tally.ToString());
            await proxy.QuietAsync(Patience);
            Assert.Equal((0, 0, 0), (proxy.Node.LinkedSessions, proxy.Node.Limits.Count, proxy.Node.Limits.Networks));
            if (proxy.Transport is LinuxTransport linux)
            {
                output.WriteLine($"{linux.Usage}");
                Assert.Equal(new TransportUsage(Watched: proxy.WatchedByListeners, PipesKept: linux.Usage.PipesKept), linux.Usage);
            }

            tally.AssertMuchHappened();
            Assert.Empty(proxy.Faults);
        }

        // Wait, because the finalizers of the test's own sockets may run late. The product must not depend on finalizers.
        await OpenDescriptors.SettleAsync(before, Patience, output.WriteLine);
    }
}
