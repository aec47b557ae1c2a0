using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

/// <summary><c>mailproxy dev</c> runs each store as a process, which people may kill.</summary>
[Trait(Tier.Name, Tier.Slow)]
public sealed class StoreProcessTests
{
    [Fact]
    public async Task A_killed_store_is_seen_by_the_proxy_and_the_others_end_with_the_cluster()
    {
        using var folder = new TempDirectory();
        var portBase = PortBase.Find();
        await using var cluster = MailProxyProcess.Start("dev", "--port-base", portBase.ToString(CultureInfo.InvariantCulture), "--data", folder.File("d"));
        await cluster.SeeAsync("store-2: process");
        var stores = Regex.Matches(cluster.Output, @"store-\d: process (\d+)").Select(match => int.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture)).ToList();
        using var first = Process.GetProcessById(stores[0]);
        using var second = Process.GetProcessById(stores[1]);
        using var client = new MailKit.Net.Imap.ImapClient();
        await client.ConnectAsync("127.0.0.1", portBase + 143, MailKit.Security.SecureSocketOptions.None);
        await client.AuthenticateAsync("alice@example.org", "secret");

        // Killing the store ends alice's session, so the proxy probes the store without waiting for the next login.
        first.Kill();
        await cluster.SeeAsync("Store store-1: imaps at 127.0.0.1:");
        await cluster.SeeAsync("store-1 has ended. To start it again:");

        // The stores end with the cluster, even if the cluster's process is killed and cannot signal them.
        await cluster.KillAsync();
        await second.WaitForExitAsync().WaitAsync(TimeSpan.FromSeconds(60));
    }
}
