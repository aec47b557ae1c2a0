using System.Diagnostics;

namespace MailProxy.Testing;

/// <summary>A real nginx as a child process, never the system's service.</summary>
public class NginxServer : WatchedProcess
{
    /// <summary>Starts nginx in this folder.</summary>
    /// <param name="sections">Its modules, and its section <c>http</c> or <c>mail</c>.</param>
    public NginxServer(TempDirectory folder, string sections)
        : base(Prepare(folder, sections))
    {
    }

    /// <summary>Waits until all its ports are open.</summary>
    public Task ListensAsync() => SeeAsync("start worker process ");

    private static ProcessStartInfo Prepare(TempDirectory folder, string sections)
    {
        var file = folder.File("nginx.conf");
        File.WriteAllText(file, $$"""
            daemon off;
            pid {{folder.File("nginx.pid")}};
            error_log stderr notice;
            {{(Environment.IsPrivilegedProcess ? "user root;" : "")}}
            {{sections}}
            events {}
            """);
        return new ProcessStartInfo(Programs.Find("nginx")!, ["-c", file, "-p", folder.Path, "-e", "stderr"]);
    }
}
