using System.Diagnostics;
using MailProxy.EndToEnd.Tests.Package;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Routing.Tests.Contract;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Setup;

/// <summary>The short form of <c>tests/deployment/new-cluster</c>. It runs alone, because its six machines would starve other tests.</summary>
[Trait(Tier.Name, Tier.Alone)]
public sealed class ClusterPageTests
{
    [Fact]
    public async Task The_page_leads_from_one_file_to_the_first_mail_and_the_first_move()
    {
        ForeignProgram.Require("dovecot", "dropbear", "ssh", "swaks", "curl", "python3", "openssl", "ip");
        Assert.SkipWhen(ConsulProcess.Binary is null, "needs a real Consul: set CONSUL_BINARY, or put consul into PATH");
        await Machine.RequireAsync();
        var start = new ProcessStartInfo(ShippedFile.Path("tests", "deployment", "new-cluster"), [await BuiltPackage.FileAsync(), "--small"]);
        start.Environment["CONSUL_BINARY"] = ConsulProcess.Binary;

        await using var script = new WatchedProcess(start);
        Assert.True(await script.ExitAsync(TimeSpan.FromMinutes(12)) == 0, script.Output);
    }
}
