using System.Globalization;
using MailProxy.EndToEnd.Tests.Moves;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.EndToEnd.Tests.Servers.Chaos;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Servers;

/// <summary>
/// Three Dovecots share their mailboxes. The test kills and freezes Dovecots and proxies, drains Dovecots, and stops Consul. The logs must show no user on two
/// Dovecots at once, and each acknowledged message must exist exactly once. MAILPROXY_CHAOS_SEED and MAILPROXY_CHAOS_LOG work as in
/// <see cref="MoveChaosTests"/>.
/// </summary>
[Trait(Tier.Name, Tier.Alone)]
public sealed class ServerChaosTests
{
    [Fact]
    public Task Each_user_is_on_one_server_while_servers_and_proxies_die_and_freeze() => RunAsync(ServerChaosSize.Small);

    [Fact]
    public Task The_same_for_ten_minutes()
    {
        Assert.SkipUnless(TestScale.IsFull, "takes ten minutes: set MAILPROXY_SCALE=1");
        return RunAsync(ServerChaosSize.Full);
    }

    private static async Task RunAsync(ServerChaosSize size)
    {
        ForeignProgram.Require("dovecot", "setsid", "flock", "pgrep", "pkill", "ss");
        var seed = int.TryParse(Environment.GetEnvironmentVariable("MAILPROXY_CHAOS_SEED"), NumberStyles.None, CultureInfo.InvariantCulture, out var given)
            ? given : Random.Shared.Next(1, 1_000_000);
        var (summary, problems) = await ServerChaosRunner.RunAsync(size, seed);
        TestContext.Current.TestOutputHelper?.WriteLine(summary);
        Assert.True(problems.Length == 0, $"{problems}\n{summary}");
    }
}
