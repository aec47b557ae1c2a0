using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Benchmarks;

/// <summary>The short form of bench/floods.</summary>
[Trait(Tier.Name, Tier.Alone)]
public sealed class FloodsTests
{
    [Fact]
    public async Task A_proxy_with_little_memory_serves_its_users_during_floods_of_connections()
    {
        ForeignProgram.Require("openssl", "unshare", "ip");
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root");
        var machine = await ForeignProgram.RunAsync("sh", ["-c", "test -w /sys/fs/cgroup && unshare --net true"]);
        Assert.SkipUnless(machine.ExitCode == 0, "needs a writable cgroup and a network namespace");

        var result = await ForeignProgram.RunAsync(
            ShippedFile.Path("bench", "floods"),
            ["--floods", "huge-hello,whole-hello,message", "--addresses", "10", "--connections", "3000"],
            patience: TimeSpan.FromMinutes(5));

        result.Expect(0);
        Assert.Contains("3 of 3 floods passed", result.Output, StringComparison.Ordinal);
    }
}
