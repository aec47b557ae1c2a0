using System.Diagnostics;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Routing.Tests.Contract;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Servers;

/// <summary>The short form of <c>tests/load/full-servers</c>.</summary>
[Trait(Tier.Name, Tier.Alone)]
public sealed class FullServersTests
{
    [Fact]
    public async Task Full_dovecots_keep_their_users_and_a_killed_one_is_taken_over()
    {
        ForeignProgram.Require("dovecot", "python3", "openssl", "unshare", "ip");
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root");
        Assert.SkipWhen(ConsulProcess.Binary is null, "needs a real Consul: set CONSUL_BINARY, or put consul into PATH");
        var start = new ProcessStartInfo(ShippedFile.Path("tests", "load", "full-servers"), ["--small", "--program", .. MailProxyProcess.Command]);
        start.Environment["CONSUL_BINARY"] = ConsulProcess.Binary;

        await using var script = new WatchedProcess(start);
        Assert.True(await script.ExitAsync(TimeSpan.FromMinutes(4)) == 0, script.Output);
    }
}
