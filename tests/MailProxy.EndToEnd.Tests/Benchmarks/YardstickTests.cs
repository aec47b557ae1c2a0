using System.Text.Json.Nodes;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Benchmarks;

/// <summary>The short form of bench/yardstick. No figure that depends on speed is judged.</summary>
[Trait(Tier.Name, Tier.Long)]
public sealed class YardstickTests
{
    [Fact]
    public async Task Both_proxies_serve_the_deployed_cases_with_the_intended_handshakes()
    {
        ForeignProgram.Require("gcc", "/usr/include/openssl/ssl.h", "haproxy", "consul");
        Assert.SkipUnless(
            (await ForeignProgram.RunAsync("sh", ["-c", "test -w /sys/fs/cgroup && unshare --net true"])).ExitCode == 0, "needs cgroups and a network namespace");
        using var folder = new TempDirectory();
        string[] program = MailProxyProcess.Packed is { } packed ? ["--", Path.Combine(packed, "bin/mailproxy"), "proxy"] : [];

        (await ForeignProgram.RunAsync(
            Path.GetFullPath("../bench/yardstick", ExampleFiles.Source),
            [
                "--cases", "login-both,login-both-resumed,bulk-both", "--peers", "haproxy", "--rounds", "1", "--seconds", "0.05", "--warm-up", "0",
                "--json", folder.File("figures.json"), "--picture", folder.File("picture.svg"), .. program,
            ],
            patience: TimeSpan.FromMinutes(6))).Expect(0);

        var figures = JsonNode.Parse(await File.ReadAllTextAsync(folder.File("figures.json"), TestContext.Current.CancellationToken))!;
        foreach (var proxy in new[] { "mailproxy", "haproxy" })
        {
            Assert.Equal(0, (double)figures["login-both"]!["resumed_stores_%"]![proxy]![0]!);
            Assert.NotEqual(0, (double)figures["login-both-resumed"]!["resumed_stores_%"]![proxy]![0]!);
        }

        Assert.Contains("HAProxy", await File.ReadAllTextAsync(folder.File("picture.svg"), TestContext.Current.CancellationToken), StringComparison.Ordinal);
    }
}
