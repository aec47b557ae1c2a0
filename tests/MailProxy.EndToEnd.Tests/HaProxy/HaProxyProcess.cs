using System.Diagnostics;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.HaProxy;

/// <summary>A real HAProxy as a child process, never the system's service.</summary>
internal sealed class HaProxyProcess : WatchedProcess
{
    private HaProxyProcess(ProcessStartInfo start)
        : base(start)
    {
    }

    /// <summary>Starts HAProxy with these sections after the defaults, and waits until its ports are open.</summary>
    public static Task<HaProxyProcess> StartAsync(TempDirectory folder, string sections) =>
        StartWithFileAsync(folder, $"""
            global
                log stderr format raw local0
                maxconn 100
            defaults
                mode tcp
                log global
                option tcplog
                timeout connect 5s
                timeout client 60s
                timeout server 60s
            {sections}

            """);

    /// <summary>Starts HAProxy with a complete configuration, and waits until its ports are open.</summary>
    public static async Task<HaProxyProcess> StartWithFileAsync(TempDirectory folder, string configuration)
    {
        var file = folder.File("haproxy.cfg");
        await File.WriteAllTextAsync(file, configuration);
        var process = new HaProxyProcess(new ProcessStartInfo(Programs.Find("haproxy")!, ["-W", "-f", file]));
        await process.SeeAsync("Loading success");
        return process;
    }
}
