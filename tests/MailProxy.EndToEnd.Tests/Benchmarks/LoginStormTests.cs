using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Benchmarks;

/// <summary>The short form of bench/login-storm.</summary>
[Trait(Tier.Name, Tier.Alone)]
public sealed class LoginStormTests
{
    [Fact]
    public async Task Dovecot_with_the_documented_settings_serves_more_logins_than_there_are_turns()
    {
        ForeignProgram.Require("dovecot", "openssl");
        Assert.SkipUnless((await ForeignProgram.RunAsync("sh", ["-c", "unshare --net true"])).ExitCode == 0, "needs a network namespace");

        var result = await ForeignProgram.RunAsync(
            Path.GetFullPath("../bench/login-storm", ExampleFiles.Source), ["--stores", "dovecot", "--clients", "100"], patience: TimeSpan.FromMinutes(5));

        result.Expect(0);
        Assert.Contains("{'served': 100}", result.Output, StringComparison.Ordinal);
    }
}
