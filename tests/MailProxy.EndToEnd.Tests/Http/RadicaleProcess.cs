using System.Diagnostics;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Http;

/// <summary>Debian's Radicale, configured as docs/http.md says.</summary>
internal sealed class RadicaleProcess : WatchedProcess
{
    private RadicaleProcess(ProcessStartInfo start, int port)
        : base(start) => Port = port;

    public int Port { get; }

    /// <param name="folder">The folder for the calendars. Several servers may share it.</param>
    public static async Task<RadicaleProcess> StartAsync(TempDirectory folder)
    {
        var port = HeldPort.Take();
        var file = folder.File($"radicale-{port}");
        await File.WriteAllTextAsync(file, $"""
            [server]
            hosts = 127.0.0.1:{port}
            [auth]
            type = http_x_remote_user
            [storage]
            filesystem_folder = {folder.File("collections")}
            [logging]
            level = info
            """);
        var process = new RadicaleProcess(new ProcessStartInfo(Programs.Find("radicale")!, ["--config", file]), port);
        await process.SeeAsync("server ready");
        return process;
    }
}
