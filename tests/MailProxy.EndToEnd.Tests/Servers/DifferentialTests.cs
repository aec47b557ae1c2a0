using System.Diagnostics;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Servers;

/// <summary>One site of <c>tests/sites/differential</c>.</summary>
[Trait(Tier.Name, Tier.Long)]
public sealed class DifferentialTests
{
    // Postfix and Dovecot 2.3 with most policies, on the proxy's machine, with the provider "store".
    private const string Seed = "7";

    [Fact]
    public async Task A_mail_server_behaves_behind_the_proxy_as_it_does_alone()
    {
        ForeignProgram.Require("dovecot", "postfix", "python3", "openssl", "unshare", "nsenter", "ip");
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root");
        var start = new ProcessStartInfo(ShippedFile.Path("tests", "sites", "differential"), [Seed]);

        await using var script = new WatchedProcess(start);
        Assert.True(await script.ExitAsync(TimeSpan.FromMinutes(8)) == 0, script.Output);
    }
}
