using System.Diagnostics;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Routing.Tests.Contract;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Servers;

/// <summary>The short form of <c>tests/sites/existing-sites</c>.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class ExistingSitesTests
{
    [Theory, InlineData("split"), InlineData("hoster"), InlineData("panels")]
    [InlineData("suspensions", Traits = [Tier.Name, Tier.Long])]
    [InlineData("passwords", Traits = [Tier.Name, Tier.Long])]
    [InlineData("domains", Traits = [Tier.Name, Tier.Long])]
    [InlineData("move_back", Traits = [Tier.Name, Tier.Long])]
    [InlineData("standby", Traits = [Tier.Name, Tier.Alone])]
    [InlineData("balancers", Traits = [Tier.Name, Tier.Alone])]
    [InlineData("stalls", Traits = [Tier.Name, Tier.Alone])]
    public async Task The_proxies_fit_what_a_site_has(string part)
    {
        ForeignProgram.Require("dovecot", "postfix", "saslpasswd2", "haproxy", "keepalived", "curl", "python3", "openssl", "unshare", "nsenter", "ip");
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root");
        Assert.SkipUnless(System.IO.Directory.Exists(ShippedFile.Path("TestResults", "cyrus")), "needs Cyrus: run tests/install");
        Assert.SkipWhen(ConsulProcess.Binary is null, "needs a real Consul: set CONSUL_BINARY, or put consul into PATH");
        var start = new ProcessStartInfo(ShippedFile.Path("tests", "sites", "existing-sites"), [part, "--small"]);
        start.Environment["CONSUL_BINARY"] = ConsulProcess.Binary;

        await using var script = new WatchedProcess(start);
        Assert.True(await script.ExitAsync(TimeSpan.FromMinutes(8)) == 0, script.Output);
    }
}
