using System.Diagnostics;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Routing.Tests.Contract;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Servers;

/// <summary>Runs <c>tests/deployment/kubernetes</c>.</summary>
/// <remarks>It runs alone, because Kubernetes, three Consul servers and seven nodes need all processors.</remarks>
[Trait(Tier.Name, Tier.Alone)]
public sealed class KubernetesTests
{
    [Fact]
    public async Task The_page_works_and_no_login_fails_while_pods_and_secrets_change()
    {
        ForeignProgram.Require("micromamba", "haproxy", "promtool", "python3", "openssl", "unshare", "nsenter", "ip");
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root");
        Assert.SkipWhen(ConsulProcess.Binary is null, "needs a real Consul: set CONSUL_BINARY, or put consul into PATH");
        var start = new ProcessStartInfo(ShippedFile.Path("tests", "deployment", "kubernetes"));
        start.Environment["CONSUL_BINARY"] = ConsulProcess.Binary;

        await using var script = new WatchedProcess(start);
        Assert.True(await script.ExitAsync(TimeSpan.FromMinutes(40)) == 0, script.Output);
        Assert.Contains("messages is there once", script.Output, StringComparison.Ordinal);
    }
}
