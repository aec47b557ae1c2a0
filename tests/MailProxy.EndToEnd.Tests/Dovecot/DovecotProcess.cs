using System.Diagnostics;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Dovecot;

/// <summary>A real Dovecot as a child process, never the system's service.</summary>
internal sealed class DovecotProcess : WatchedProcess
{
    private DovecotProcess(ProcessStartInfo start)
        : base(start)
    {
    }

    /// <summary>Starts Dovecot, and waits until its ports are open.</summary>
    public static async Task<DovecotProcess> StartAsync(DovecotOptions options)
    {
        var process = new DovecotProcess(new ProcessStartInfo(Programs.Find("dovecot")!, ["-F", "-c", options.File]));
        await process.SeeAsync("starting up for");
        return process;
    }
}
