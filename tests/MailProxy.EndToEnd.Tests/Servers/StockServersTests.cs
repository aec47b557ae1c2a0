using System.Diagnostics;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.EndToEnd.Tests.Shipped;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Servers;

/// <summary>Runs <c>tests/sites/stock-servers</c> and <c>manual-servers</c>.</summary>
[Trait(Tier.Name, Tier.Long)]
public sealed class StockServersTests
{
    [Fact]
    public Task Each_option_of_the_python_rigs_takes_effect_at_its_server() => RunAsync("stock-servers");

    [Fact]
    public Task The_files_that_replace_debians_are_safe_and_complete() => RunAsync("manual-servers");

    private static async Task RunAsync(string name)
    {
        ForeignProgram.Require("dovecot", "postfix", "haproxy", "saslpasswd2", "python3", "openssl", "unshare", "nsenter", "ip");
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root");
        string[] unpacked = ["debian-13", "cyrus", "courier", "exim"];
        Assert.SkipUnless(
            Array.TrueForAll(unpacked, name => System.IO.Directory.Exists(ShippedFile.Path("TestResults", name, "usr"))),
            "needs Dovecot 2.4, Cyrus, Courier and Exim from tests/install");

        await using var script = new WatchedProcess(new ProcessStartInfo(ShippedFile.Path("tests", "sites", name)));
        Assert.True(await script.ExitAsync(TimeSpan.FromMinutes(8)) == 0, script.Output);
    }
}
