using System.Diagnostics;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Routing.Tests.Contract;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Servers;

/// <summary>The short form of <c>tests/chaos/two-sites</c>.</summary>
/// <remarks>It runs alone, because its nodes take a peer that other tests have starved for one that has failed.</remarks>
[Trait(Tier.Name, Tier.Alone)]
public sealed class TwoSitesTests
{
    [Fact]
    public async Task Users_of_a_lost_site_work_again_after_the_command_that_status_names()
    {
        ForeignProgram.Require("dovecot", "haproxy", "python3", "openssl", "unshare", "nsenter", "ip", "flock");
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root");
        Assert.SkipUnless(File.Exists("/dev/net/tun"), "needs /dev/net/tun");
        Assert.SkipWhen(ConsulProcess.Binary is null, "needs a real Consul: set CONSUL_BINARY, or put consul into PATH");
        var start = new ProcessStartInfo(ShippedFile.Path("tests", "chaos", "two-sites"), ["--orders", "1", "--lose-site"]);
        start.Environment["CONSUL_BINARY"] = ConsulProcess.Binary;

        await using var script = new WatchedProcess(start);
        Assert.True(await script.ExitAsync(TimeSpan.FromMinutes(15)) == 0, script.Output);
        Assert.Contains("after the command", script.Output, StringComparison.Ordinal);
    }
}
