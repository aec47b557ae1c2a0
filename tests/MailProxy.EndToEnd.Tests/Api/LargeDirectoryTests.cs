using System.Globalization;
using MailProxy.EndToEnd.Tests.Many;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Api;

/// <summary>A request to the API uses the directory that the node has loaded.</summary>
[Trait(Tier.Name, Tier.Slow)]
public sealed class LargeDirectoryTests
{
    [Fact]
    public async Task A_hundred_routes_among_200000_users_read_no_file_and_keep_no_memory()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "reads /proc");
        await using var cluster = await ManyCluster.StartAsync(200_000, _ => "store-1");
        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{cluster.Port(7083)}") };
        var (read, memory) = (Figure(cluster, "io", "rchar:"), Figure(cluster, "status", "VmRSS:"));
        for (var number = 1; number <= 100; number++)
        {
            var route = await http.GetStringAsync($"/api/v1/users/{ManyCluster.NameOf(number * 2_000)}/route", TestContext.Current.CancellationToken);
            Assert.Contains("store-1", route, StringComparison.Ordinal);
        }

        (read, memory) = (Figure(cluster, "io", "rchar:") - read, Figure(cluster, "status", "VmRSS:") - memory);
        TestContext.Current.TestOutputHelper!.WriteLine($"Read {read} bytes; the memory grew by {memory} kB.");

        // The users' file has 15 MB. The runtime reads a little in /proc and /sys.
        Assert.InRange(read, 0, 1_000_000);
        Assert.InRange(memory, long.MinValue, 20_000);
    }

    private static long Figure(ManyCluster cluster, string file, string name) => long.Parse(
        File.ReadLines($"/proc/{cluster.ProcessId}/{file}").First(line => line.StartsWith(name, StringComparison.Ordinal))[name.Length..].Trim().Split(' ')[0],
        CultureInfo.InvariantCulture);
}
