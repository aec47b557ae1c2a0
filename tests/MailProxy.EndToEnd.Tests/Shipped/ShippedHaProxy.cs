using System.Diagnostics;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Shipped;

/// <summary>HAProxy with a complete configuration file, to which the test adds nothing.</summary>
internal sealed class ShippedHaProxy : WatchedProcess
{
    private ShippedHaProxy(ProcessStartInfo start)
        : base(start)
    {
    }

    /// <summary>Starts HAProxy, and waits until its ports are open.</summary>
    public static async Task<ShippedHaProxy> StartAsync(string file, string configuration)
    {
        await File.WriteAllTextAsync(file, configuration);
        var process = new ShippedHaProxy(new ProcessStartInfo(Programs.Find("haproxy")!, ["-W", "-f", file]));
        await process.SeeAsync("Loading success");
        return process;
    }
}
